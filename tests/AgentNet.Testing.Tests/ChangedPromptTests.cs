using AgentNet.Retries;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

public sealed class ChangedPromptTests
{
    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 3)]
    public async Task A_changed_prompt_holds_the_task_until_an_operator_decides(bool reuses, int answer)
    {
        var asked = 0;
        var model = new Costs.CountingModel().AsBuilder()
            .Use((_, _, _, _) => Task.FromResult(new ChatResponse(new ChatMessage(ChatRole.Assistant, $"{++asked}"))), null).Build().AsDurable();
        await using var network = await TestNetwork.StartAsync(
            net => net.AddAgent("claims", "settle", SettleAsync), new TestNetworkOptions { Settings = { ["AgentNet:Tasks:HoldChangedReplays"] = "true", ["AgentNet:Tasks:ChangedCalls"] = "hold" } });
        var claim = await network.SubmitAsync<string>("settle");
        (await Should.ThrowAsync<TestNetworkException>(claim.ResultAsync)).Message.ShouldContain("call-changed");

        await network.Services.GetRequiredService<RetryClient>().RetryAsync(claim.Id, new RetryOptions { Reuse = reuses, Again = !reuses, Confirm = true });

        (await claim.ResultAsync()).ShouldBe($"{answer}");

        async Task<string> SettleAsync(TaskContext context)
        {
            var estimate = await model.GetResponseAsync(context.Attempt == 1 ? "Estimate it." : "Estimate the damage.");
            await context.DelayAsync(Networks.Day);
            await context.DelayAsync(Networks.Day);
            await model.GetResponseAsync("Write the letter.");
            return estimate.Text;
        }
    }
}
