using AgentNet.AI.Exchanges;
using AgentNet.AI.Runs;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Replaces retractions, for clients that cannot take text back. A note separates the new text from the one that no longer counts.</summary>
internal sealed class AppendOnlyAnswer
{
    public const string Note = RunUpdates.Interrupted;

    private bool _hasReasoning;
    private bool _hasText;
    private bool _isRetracted;

    public List<ExchangeUpdate> Convert(ExchangeUpdate update)
    {
        _hasReasoning |= update is ExchangeUpdate.ReasoningAdded;
        _hasText |= update is ExchangeUpdate.TextAdded;
        if (update is ExchangeUpdate.StepRetracted)
        {
            _isRetracted = true;
            return [];
        }

        if (update is not ExchangeUpdate.StepStarted) return [update];

        List<ExchangeUpdate> updates = _isRetracted ? [] : [update];
        if (_isRetracted && _hasText) updates.Add(new ExchangeUpdate.TextAdded(Note));
        if (_isRetracted && _hasReasoning) updates.Add(new ExchangeUpdate.ReasoningAdded(Note));
        _isRetracted = _hasReasoning = _hasText = false;
        return updates;
    }
}
