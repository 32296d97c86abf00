using AgentNet.Messages;
using AgentNet.Pools;

namespace AgentNet.Rules.Tests.Pools;

public sealed class AgentLimitTests
{
    [Fact]
    public void Room_that_an_admitted_agent_does_not_use_becomes_free_again()
    {
        var clock = new SettableClock();
        var limit = new AgentLimit(clock);
        Admit("first-1").ShouldBeOfType<AgentsAdmitted>();
        Admit("first-1").ShouldBeOfType<AgentsAdmitted>();
        Admit("second-1").ShouldBeOfType<Problem>().Code.ShouldBe("too-many-agents");

        clock.Advance(TimeSpan.FromSeconds(31));
        limit.See(new KnownAgents());

        Admit("second-1").ShouldBeOfType<AgentsAdmitted>();

        object Admit(string id) => limit.Admit(new AdmitAgents { AgentId = id, Size = 1, MinSize = 1, MaxAgents = 1 }, []);
    }
}
