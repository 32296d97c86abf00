using System.Collections.Concurrent;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Sagas;

/// <summary>A keyed agent has completed its part, and then the task that has run it is cancelled in its sleep.</summary>
public sealed class KeyedUndoTests
{
    private readonly ConcurrentQueue<string> _effects = [];

    [Theory]
    [InlineData("member")]
    [InlineData("member of a keyed team")]
    [InlineData("method")]
    public async Task Its_calls_are_undone_once_and_in_order_wherever_a_node_crashes(string wiring)
    {
        var crashes = await TestNetwork.CrashEverywhereAsync(net => AddTrip(net, wiring), CancelAsync, OptionsOf(TestDefaults.Newest));

        crashes.ShouldBeGreaterThan(3);

        async Task CancelAsync(TestNetwork network) =>
            (await BookAndCancelAsync(network)).ShouldBe("flight hotel -hotel -flight");
    }

    [Theory]
    [InlineData("member", "flight hotel -hotel -flight")]
    [InlineData("method", "flight hotel")]
    public async Task A_method_of_an_earlier_program_may_take_them_back_by_itself(string wiring, string effects)
    {
        await using var network = await TestNetwork.StartAsync(net => AddTrip(net, wiring), OptionsOf("0.3"));

        (await BookAndCancelAsync(network)).ShouldBe(effects);
    }

    private static TestNetworkOptions OptionsOf(string defaults) => new() { Settings = { ["AgentNet:Defaults"] = defaults } };

    private static AIAgent Keyed(IServiceProvider services, string name) => services.GetRequiredKeyedService<AIAgent>(name);

    /// <summary>The model calls the one tool, and then ends its part.</summary>
    private static ChatClientAgent CreateAgent(AIFunction tool) => new ScriptedModel().AsBuilder()
        .Use(
            (messages, _, _, _) => Task.FromResult(new ChatResponse(messages.Last().Role == ChatRole.Tool
                ? new ChatMessage(ChatRole.Assistant, "Done.")
                : new ChatMessage(ChatRole.Assistant, [new FunctionCallContent(tool.Name, tool.Name)]))),
            null)
        .Build().AsAIAgent(name: tool.Name, tools: [tool]);

    private async Task<string> BookAndCancelAsync(TestNetwork network)
    {
        _effects.Clear();
        var trip = await network.SubmitAsync<string>("trip", "Book a trip.");
        await network.AdvanceAsync(Networks.Day);

        await trip.CancelAsync();

        (await Should.ThrowAsync<TestNetworkException>(trip.ResultAsync)).Problem?.Code.ShouldBe("cancelled");
        return string.Join(' ', _effects);
    }

    private void AddTrip(AgentNetBuilder net, string wiring)
    {
        net.AddAgent(CreateAgent(CreateBooking("flight"))).AddAgent(CreateAgent(CreateBooking("hotel")));
        net.AddAgent("both", services => AgentWorkflowBuilder.BuildSequential(Keyed(services, "flight"), Keyed(services, "hotel")).AsAIAgent());
        if (wiring == "method")
        {
            net.AddAgent("trips", "trip", async (string wish, TaskContext context) =>
            {
                await Keyed(context.Services, "both").RunAsync(wish);
                return $"{await context.ApproveAsync("Pay?")}";
            });
            return;
        }

        string[] members = wiring == "member" ? ["flight", "hotel"] : ["both"];
        var cashier = CreateAgent(AIFunctionFactory.Create(() => "Paid.", "pay").ApprovedBy(Addressee.Role("staff")));
        net.AddAgent("trip", services => AgentWorkflowBuilder.BuildSequential([.. members.Select(name => Keyed(services, name)), cashier]).AsAIAgent());
    }

    private AIFunction CreateBooking(string name) => AIFunctionFactory.Create(() => Do(name), name).WithUndo<string>(done => Do($"-{done}"));

    private Task<string> Do(string effect)
    {
        _effects.Enqueue(effect);
        return Task.FromResult(effect);
    }
}
