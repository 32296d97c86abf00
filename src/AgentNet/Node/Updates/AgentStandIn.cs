using System.Collections.Concurrent;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Node.Updates;

/// <summary>Answers for the actors of agents during a check. It keeps new values only in memory.</summary>
internal sealed class AgentStandIn(ILiveNetwork network) : ITurnSource
{
    private readonly ConcurrentDictionary<(string AgentId, string Key), ValueRemembered> _changed = [];

    public async Task<List<ConversationTurn>> ReadTurnsAsync(string conversation) => [.. (await network.ReadAgentAsync(conversation)).History];

    public void Receive(object message, Action<object> answer)
    {
        switch (message)
        {
            case RecallValue recall:
                _ = RecallAsync(recall, answer);
                break;
            case RememberValue remember:
                answer(_changed[(remember.AgentId, remember.Key)] = new ValueRemembered { Key = remember.Key, Value = remember.Value });
                break;
            case RememberTurn remember:
                answer(remember.Turn);
                break;
            default:
                Refusals.RefuseMessage(message, answer);
                break;
        }
    }

    private async Task RecallAsync(RecallValue recall, Action<object> answer)
    {
        try
        {
            answer(_changed.GetValueOrDefault((recall.AgentId, recall.Key))
                ?? new ValueRemembered { Key = recall.Key, Value = (await network.ReadAgentAsync(recall.AgentId)).Find(recall.Key) });
        }
        catch (Exception error)
        {
            answer(new Status.Failure(error));
        }
    }
}
