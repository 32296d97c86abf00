using AgentNet.Agents;
using AgentNet.AI.Conversations;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Agents;

public sealed class PayloadCleanerTests
{
    [Fact]
    public async Task Only_payloads_without_an_owner_are_deleted_and_only_after_an_hour()
    {
        await using var network = new LocalCluster(net => net.AddAgent("writer", "write", (string text) => text));
        await network.StartNodeAsync();
        var (tasks, payloads) = (network.Get<TaskClient>(), network.Get<PayloadStore>());
        using var everyone = Tenant.UseAll();
        await tasks.RunAsync(new TaskRequest { Id = "letter", Capability = "write", Agent = "writer@ada", Input = Payload.FromObject("hello") });
        await Wait.UntilAsync(() => network.Get<ConversationClient>().FindAsync(), found => found.Count == 1);
        string[] owners = ["letter", "refused", "writer@ada", "writer@forgotten", "agent writer-1"];
        foreach (var owner in owners) await payloads.AddAsync(owner, "note", [1]);

        (await CleanAsync(TimeSpan.FromMinutes(30))).ShouldBe(owners);
        (await CleanAsync(TimeSpan.FromMinutes(61))).ShouldBe(["letter", "writer@ada", "agent writer-1"]);

        async Task<List<string>> CleanAsync(TimeSpan later)
        {
            var clock = new FakeTimeProvider(DateTimeOffset.UtcNow + later);
            await new PayloadCleaner(payloads, network.Get<ConversationStore>(), tasks, clock).RunAsync(CancellationToken.None);
            var notes = await Task.WhenAll(owners.Select(owner => payloads.FindAsync(owner, "note")));
            return [.. owners.Where((_, index) => notes[index] is not null)];
        }
    }
}
