using System.Text.Json;
using AgentNet.Messages;
using AgentNet.Models.Teams;
using AgentNet.Models.Workflows;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class FrameworkWorkflowTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task A_workflow_continues_where_the_last_attempt_ended()
    {
        var (drafts, reviews, ends) = (0, 0, 0);
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration["AgentNet:DataFolder"] = _folder["data"];
        builder.Configuration["AgentNet:Tasks:RetryDelay"] = "00:00:00.05";
        builder.UseProfile();
        builder.AddAgentNet(net => net.AddAgent("publisher", "publish", async (string title, TaskContext context) =>
        {
            var run = await context.RunWorkflowAsync(CreateWorkflow(), title);
            if (++ends == 1) throw new InvalidOperationException("The workflow has ended, and the task has not.");
            return run.OutgoingEvents.OfType<WorkflowOutputEvent>().Last().As<string>();
        }));
        using var host = builder.Build();
        await host.StartNodeAsync();
        var tasks = host.Services.GetRequiredService<TaskClient>();

        var ended = await tasks.RunAsync(new TaskRequest { Capability = "publish", Input = Payload.FromObject("News") });

        (await tasks.ReadAsync<string>(ended.Result)).ShouldBe("News: draft 1, review 2");
        await host.StopAsync();

        Workflow CreateWorkflow()
        {
            var draft = new Func<string, string>(title => $"{title}: draft {++drafts}").BindAsExecutor("draft");
            var review = new Func<string, string>(text => ++reviews == 1 ? throw new InvalidOperationException("Out of ink.") : $"{text}, review {reviews}").BindAsExecutor("review");
            return new WorkflowBuilder(draft).AddEdge(draft, review).WithOutputFrom(review).Build();
        }
    }

    [Fact]
    public void The_framework_has_each_hidden_member_that_workflows_need() =>
        typeof(FrameworkMembers).GetProperties().ShouldAllBe(member => member.GetValue(null) != null);

    [Fact]
    public void A_session_of_an_earlier_release_gets_the_current_ids_of_its_members()
    {
        var member = new WorkflowBuilder(new ChatForwardingExecutor("start")).Build().AsAIAgent(name: "front desk");

        var session = TeamSession.Unpack(JsonElement.Parse(SessionOf($"{Guid.NewGuid():N}")), new Dictionary<string, AIAgent> { ["front desk"] = member });

        session.GetRawText().ShouldBe(SessionOf(member.Id));

        static string SessionOf(string id) => $$"""{"front_desk_{{id}}":1,"previousAgentId":"{{id}}"}""";
    }

    public void Dispose() => _folder.Dispose();
}
