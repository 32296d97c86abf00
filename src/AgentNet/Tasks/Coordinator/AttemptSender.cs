using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Wire;

namespace AgentNet.Tasks;

/// <summary>Sends attempts to agents. Those that an agent gets at the same moment share one message.</summary>
internal sealed class AttemptSender(AgentRegions regions)
{
    private readonly Dictionary<string, List<RunAttempt>> _waiting = [];

    public void Add(RunAttempt run)
    {
        if (_waiting.TryGetValue(run.AgentId, out var others)) others.Add(run);
        else _waiting.Add(run.AgentId, [run]);
    }

    public void SendAll()
    {
        foreach (var (agentId, runs) in _waiting)
        {
            var region = regions.RegionOf(agentId);
            if (runs.Count > 1)
                foreach (var part in Frame.Divide(runs)) region.Tell(new RunAttempts { AgentId = agentId, Attempts = { part } });
            else
                runs.ForEach(run => region.Tell(run));
        }

        _waiting.Clear();
    }
}
