using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>Calling code that knows only the framework.</summary>
/// <param name="Design">Creates the agent from its model and tools, unless it is the usual one.</param>
internal sealed record Pattern(string Name, Func<Visit, Task> Code, Func<Visit, IChatClient, AITool[], AIAgent>? Design = null)
{
    /// <summary>An agent of MakeDurable, one that the call site creates over a durable chat client, and the keyed agent of AddAgent.</summary>
    public string[] Wirings { get; init; } = ["durable", "client", "keyed"];

    /// <summary>The code of the error that the caller of a keyed agent gets instead.</summary>
    public string? KeyedError { get; init; }

    /// <summary>Whether it reads objects that only the caller's process has, so that the attempt after a kill stays there.</summary>
    public bool NeedsCaller { get; init; }

    /// <summary>Whether, under load, the framework alone often gives the team a turn too many. The reference is then the shortest of many visits.</summary>
    public bool IsRacyAlone { get; init; }
}
