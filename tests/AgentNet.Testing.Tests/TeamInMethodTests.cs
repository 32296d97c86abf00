using AgentNet.Messages;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Testing.Tests;

public sealed class TeamInMethodTests
{
    [Theory]
    [InlineData("0.4", true, true)]
    [InlineData("0.4", false, true)]
    [InlineData("0.3", true, false)]
    public async Task The_failure_of_a_member_fails_and_undoes_the_task(string defaults, bool isHandoff, bool fails)
    {
        List<string> done = [];
        var book = AIFunctionFactory.Create(() => "booked", "book").WithUndo((string _) => Task.Run(() => done.Add("cancel")));

        // The script has no second answer, so the model fails.
        var model = new ScriptedModel().CallTool("book").AsDurable();
        await using var network = await TestNetwork.StartAsync(
            net => net.AddAgent("desk", "desk", async (string text, TaskContext _) =>
            {
                var (clerk, lawyer) = (model.AsAIAgent(name: "clerk", tools: [book]), model.AsAIAgent(name: "lawyer", description: "Advises."));
                var team = isHandoff
                    ? AgentWorkflowBuilder.CreateHandoffBuilderWith(clerk).WithHandoff(clerk, lawyer).Build()
                    : AgentWorkflowBuilder.BuildSequential(clerk, lawyer);
                return (await team.AsAIAgent().RunAsync(text)).Text;
            }),
            new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = defaults } });

        var task = await network.SubmitAsync<string>("desk", "Book it.", request => request.MaxRetries = 0);

        var ended = await task.GetAsync();
        ended.State.ShouldBe(fails ? TaskState.Failed : TaskState.Completed);
        done.ShouldBe(fails ? ["cancel"] : []);
        ended.Steps.Any(step => step.Name.Contains("failure-swallowed")).ShouldBe(!fails);
    }
}
