using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Tasks;

[NotUnder(Profile.Replicated | Profile.Tenant | Profile.Managed, "It changes a table of its node.")]
public sealed class UnavailableStoreTests(GatewayNode node) : IClassFixture<GatewayNode>
{
    [Fact]
    public async Task A_submission_whose_input_cannot_be_stored_is_refused_with_a_code_and_can_be_repeated()
    {
        var database = node.Services.GetRequiredService<Database>();
        var tasks = node.Services.GetRequiredService<TaskClient>();
        var request = new TaskRequest { Id = "large", Capability = "greet", Input = Payload.FromObject(new { name = new string('x', 100_000) }) };

        await database.WriteAsync([$"ALTER TABLE payloads RENAME TO away"]);
        var refusal = await Should.ThrowAsync<AgentNetException>(() => tasks.SubmitAsync(request.Clone()));
        await database.WriteAsync([$"ALTER TABLE away RENAME TO payloads"]);

        refusal.Code.ShouldBe("coordinator-unavailable");
        (await tasks.RunAsync(request)).State.ShouldBe(TaskState.Completed);
    }
}
