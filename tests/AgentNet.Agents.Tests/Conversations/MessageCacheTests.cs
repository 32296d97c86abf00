using AgentNet.AI.Exchanges.Sessions;
using AgentNet.Messages;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.ReadyAgents.Tests.Conversations;

public sealed class MessageCacheTests
{
    [Theory]
    [InlineData(10, 1)]
    [InlineData(20, 0)]
    public void An_idle_node_gives_its_messages_back(int minutes, int kept)
    {
        var clock = new FakeTimeProvider();
        using var cache = new MessageCache(clock);
        cache.Add("support@ada", new ConversationTurn(), [new LoggedMessage(0, [.. "{}"u8])]);

        clock.Advance(TimeSpan.FromMinutes(minutes));

        cache.Take("support@ada", new ConversationTurn()).Count.ShouldBe(kept);
    }
}
