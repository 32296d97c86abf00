using AgentNet.Models.Teams;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class TeamSerializerTests
{
    [Fact]
    public async Task It_writes_and_reads_what_the_framework_does()
    {
        var model = new TestModel((messages, _) => new TextContent($"{messages.Count}"));
        var triage = model.AsAIAgent(name: "triage");
        var team = AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, model.AsAIAgent(name: "cashier", description: "Refunds."))
            .Build().AsAIAgent();
        var serializer = TeamSerializer.Of(team).ShouldNotBeNull();
        var session = await team.CreateSessionAsync();
        session.StateBag.SetValue("customer", "ada");
        await team.RunAsync("Hello.", session);

        var written = serializer.Write(session);
        var read = await serializer.ReadAsync(team, written, default);

        written.GetRawText().ShouldBe((await team.SerializeSessionAsync(session)).GetRawText());
        (await team.SerializeSessionAsync(read)).GetRawText().ShouldBe(written.GetRawText());
        (await team.RunAsync("Bye.", read)).Text.ShouldBe("3");
    }
}
