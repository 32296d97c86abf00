using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Testing.Tests.Networks;

namespace AgentNet.Testing.Tests;

public sealed class StepRetryTests
{
    [Fact]
    public async Task The_backoff_of_a_step_doubles_while_its_task_sleeps()
    {
        var tries = 0;
        var options = new StepOptions { MaxRetries = 4, RetryDelay = Day, MaxRetryDelay = 4 * Day };
        await using var network = await StartAsync(context =>
            context.Steps.EachAsync("charge", () => ++tries < 5 ? throw new IOException() : Task.FromResult(tries), options, key: "order-17"));

        (await network.RunAsync<int>()).ShouldBe(5);
        network.Passed().ShouldBeInRange(5.5 * Day, 11 * Day);
    }

    [Fact]
    public Task A_step_with_retries_survives_a_crash_anywhere()
    {
        var tries = 0;
        return TestNetwork.CrashEverywhereAsync(
            net => net.AddAgent("runner", "run", (TaskContext context) =>
                context.Steps.OnceAsync("charge", () => ++tries < 3 ? throw new IOException() : Task.FromResult("paid"), new StepOptions { RetryDelay = Day })),
            async network =>
            {
                tries = 0;
                (await network.RunAsync<string>()).ShouldBe("paid");
                tries.ShouldBe(3);
            });
    }

    [Fact]
    public async Task Time_passes_for_the_function_of_a_model_for_which_a_failed_attempt_waits()
    {
        TimeProvider clock = null!;
        var charges = 0;
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var charge = AIFunctionFactory.Create(
            async () =>
            {
                charges++;
                begun.TrySetResult();
                await Task.Delay(TimeSpan.FromMinutes(1), clock);
                return "paid";
            },
            "charge");
        var model = new ScriptedModel().CallTool("charge").Reply("Paid.");
        var client = model.AsBuilder().UseFunctionInvocation().Build().AsDurable();
        await using var network = await StartAsync(async context =>
        {
            var paying = client.GetResponseAsync("Pay the order.", new ChatOptions { Tools = [charge] });
            await begun.Task;
            await context.DelayAsync(TimeSpan.FromSeconds(1));
            return context.Attempt == 1 ? throw new IOException() : (await paying).Text;
        });
        clock = network.Services.GetRequiredService<TimeProvider>();

        (await network.RunAsync<string>()).ShouldBe("Paid.");
        charges.ShouldBe(1);
    }
}
