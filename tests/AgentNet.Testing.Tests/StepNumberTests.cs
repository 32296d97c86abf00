using AgentNet.Retries;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

public sealed class StepNumberTests
{
    [Theory]
    [InlineData("0.3", new[] { 2, 4, 6 })]
    [InlineData("0.4", new[] { 1, 2, 3 })]
    public async Task A_retry_takes_the_numbers_that_the_history_lists(string defaults, int[] numbers)
    {
        var (effects, isBroken) = (new List<string>(), true);
        await using var network = await TestNetwork.StartAsync(
            net => net.AddAgent("shop", "order", async (TaskContext context) =>
            {
                foreach (var step in (string[])["reserve", "charge", "ship"])
                {
                    context.NewGuid();
                    await context.Steps.OnceAsync(step, () =>
                    {
                        if (step == "ship" && isBroken) throw new PermanentTaskException("no-carrier", "No carrier.");
                        effects.Add(step);
                        return Task.CompletedTask;
                    });
                }

                return "done";
            }),
            new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = defaults } });
        var retries = network.Services.GetRequiredService<RetryClient>();
        var task = await network.SubmitAsync<string>("order");
        await Should.ThrowAsync<TestNetworkException>(task.ResultAsync);
        isBroken = false;

        (await retries.GetHistoryAsync(task.Id)).Select(step => step.Number).ShouldBe(numbers);
        (await Should.ThrowAsync<AgentNetException>(() => retries.PlanAsync(task.Id, new RetryOptions { From = $"{numbers[2] + 1}" }))).Code
            .ShouldBe("unknown-step");
        var plan = await retries.RetryAsync(task.Id, new RetryOptions { From = $"{numbers[1]}", Confirm = true });

        plan.Again.Select(step => (step.Number, step.Name)).ShouldBe([(numbers[1], "charge")]);
        (await network.GetTask<string>(plan.RetryId).ResultAsync()).ShouldBe("done");
        effects.ShouldBe(["reserve", "charge", "charge", "ship"]);
    }
}
