using System.Collections.Concurrent;
using AgentNet.Durable.Warnings;

namespace AgentNet.AI.Exchanges;

/// <summary>What an update of its agent means for an answer, as far as this attempt has got.</summary>
internal sealed class UpdateEffects
{
    /// <summary>Whether the session was rebuilt from the messages of the conversation.</summary>
    public bool IsRebuilt { get; set; }

    /// <summary>Whether an agent of another shape has begun the answer.</summary>
    public bool IsHandedOver { get; set; }

    /// <summary>The begun calls that cannot run any more. Each holds the task, unless a person denies it.</summary>
    public ConcurrentQueue<CodeWarning> Obstacles { get; } = [];
}
