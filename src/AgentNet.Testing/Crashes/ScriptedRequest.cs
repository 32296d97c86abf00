using Microsoft.Extensions.AI;

namespace AgentNet.Testing.Crashes;

/// <summary>A request to a scripted model.</summary>
/// <param name="Hash">Covers its messages and instructions.</param>
/// <param name="Step">The innermost step around it.</param>
/// <param name="IsStored">Whether it has come through a durable client.</param>
internal sealed record ScriptedRequest(string Hash, string Line, StepOperation? Step, bool IsStored)
{
    public AIContent? Answer { get; set; }

    public bool IsRepetition { get; set; }

    /// <summary>Whether a request of the next attempt has repeated this one.</summary>
    public bool WasRepeated { get; set; }
}
