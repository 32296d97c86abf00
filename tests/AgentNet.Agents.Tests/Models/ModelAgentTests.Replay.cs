using AgentNet.AI.Evaluation.Replays;
using AgentNet.AI.Requests;
using AgentNet.Messages;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed partial class ModelAgentTests
{
    [Fact]
    [NotUnder(Profile.Tight, "A replay needs its ended task.")]
    public async Task A_replay_sends_the_server_the_same_messages_and_tools()
    {
        var replays = node.Services.GetRequiredService<ReplayClient>();
        node.Model.Answer(ModelServer.Call("look-up", new { input = "Emma" }), ModelServer.Say("We have ", "it."));
        await node.AskAsync("Have you got Emma?");
        var (sent, tools, lookups) = (node.Model.LastRequest.ToList(), $"{node.Model.LastBody["tools"]}", node.Lookups);
        node.Model.Answer(ModelServer.Call("look-up", new { input = "Emma" }), ModelServer.Say("We have it."));

        var id = await replays.StartAsync(new ReplayPlan("writer"), TimeSpan.FromHours(1), limit: 1, new Budget { Cost = 1 }, "", default);
        await node.Tasks.WaitAsync(id);

        (await replays.GetAsync(id, _ => true, default)).Tasks[0].Outcome.ShouldBe(ReplayOutcome.Same);
        node.Model.LastRequest.ShouldBe(sent);
        ($"{node.Model.LastBody["tools"]}", node.Lookups).ShouldBe((tools, lookups));
    }
}
