using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

public sealed class PollingTests
{
    private const int Polls = 12;

    [Theory]
    [InlineData("member", "0.3", 0, Polls)]
    [InlineData("member", "0.4", 0, 8)]
    [InlineData("member", TestDefaults.Newest, Polls, Polls)]
    [InlineData("agent", TestDefaults.Newest, Polls, Polls)]
    [InlineData("agent", TestDefaults.Newest, 2, 10)]
    [InlineData("method", TestDefaults.Newest, Polls, Polls)]
    [InlineData("no context", TestDefaults.Newest, Polls, Polls)]
    public async Task A_model_polls_as_often_as_its_tool_and_the_defaults_allow(string wiring, string defaults, int allowed, int expected)
    {
        var polls = 0;
        var status = AIFunctionFactory.Create(() => ++polls < Polls ? "running" : "done", "status");
        if (allowed > 0) status = status.AllowPolling(allowed).FormerlyNamed("state");
        IServiceProvider services = null!;
        await using var network = await TestNetwork.StartAsync(net => Add(net).Services.AddScriptedModel(), Networks.WithDefaults(defaults));
        services = network.Services;
        for (var poll = 0; poll < Polls; poll++) network.Model.CallTool("status");
        network.Model.Reply("Done.");

        var task = await network.SubmitAsync<string>("watch", "Watch.");

        (await EndOfAsync(task), polls).ShouldBe((expected == Polls ? "Done." : "agent-loops", expected));

        AIAgent Create(IServiceProvider from) => from.GetRequiredService<IChatClient>().AsAIAgent(name: "watcher", tools: [status]);

        AgentNetBuilder Add(AgentNetBuilder net) => wiring switch
        {
            "agent" => net.AddAgent("watch", Create),
            "member" => net.AddAgent("watch", from => AgentWorkflowBuilder.BuildSequential(Create(from)).AsAIAgent()),
            "method" => net.AddAgent("watch", "watch", async (string text, TaskContext _) => (await Create(services).RunAsync(text)).Text),
            _ => net.AddAgent("watch", "watch", async (string text) => (await Create(services).RunAsync(text)).Text),
        };
    }

    [Theory]
    [InlineData("0.3", 20, "Done.")]
    [InlineData("0.3", 100, "agent-loops")]
    [InlineData("0.4", 20, "agent-loops")]
    public async Task Members_pass_a_draft_back_and_forth_for_longer_with_earlier_defaults(string defaults, int rounds, string end)
    {
        await using var network = await TestNetwork.StartAsync(
            net => net.AddAgent("desk", CreateTeam).Services.AddScriptedModel(), Networks.WithDefaults(defaults));
        for (var handoff = 0; handoff < 2 * rounds; handoff++) network.Model.CallTool("handoff_to_1");
        network.Model.Reply("Done.");

        (await EndOfAsync(await network.SubmitAsync<string>("desk", "Write."))).ShouldBe(end);

        static AIAgent CreateTeam(IServiceProvider services)
        {
            var model = services.GetRequiredService<IChatClient>();
            var (writer, editor) = (model.AsAIAgent(name: "writer", description: "Writes."), model.AsAIAgent(name: "editor", description: "Edits."));
            return AgentWorkflowBuilder.CreateHandoffBuilderWith(writer).WithHandoff(writer, editor).WithHandoff(editor, writer).Build().AsAIAgent();
        }
    }

    [Fact]
    public void The_number_of_calls_is_positive() =>
        Should.Throw<ArgumentOutOfRangeException>(() => AIFunctionFactory.Create(() => "running").AllowPolling(0));

    private static async Task<string> EndOfAsync(TestTask<string> task)
    {
        try
        {
            return await task.ResultAsync();
        }
        catch (TestNetworkException failure) when (failure.Problem is { } problem)
        {
            return problem.Code;
        }
    }
}
