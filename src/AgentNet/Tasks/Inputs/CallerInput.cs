using Microsoft.Extensions.AI;

namespace AgentNet.Tasks.Inputs;

/// <summary>What a caller in C# gives to a run beside its messages and chat options. No request over HTTP can set it.</summary>
internal sealed record CallerInput
{
    /// <summary>The session with which the run begins, unless it has a thread that has one.</summary>
    public JsonElement? Session { get; init; }

    /// <summary>Changes to the state bag of that session. Null removes a key.</summary>
    public Dictionary<string, JsonElement?>? State { get; init; }

    public Dictionary<string, Property>? RunProperties { get; init; }

    public Dictionary<string, Property>? ChatProperties { get; init; }

    /// <summary>Null for the run of a keyed agent.</summary>
    public OwnCall? Own { get; init; }

    /// <summary>The number of the last run of the same message that the caller has seen, and whose calls it has passed on.</summary>
    public long? LastTry { get; init; }

    /// <summary>An additional property of the options.</summary>
    public sealed record Property(string? Type, JsonElement? Value);

    /// <param name="Version">The version of the session with which a run has begun.</param>
    /// <param name="Missed">The ids of the earlier runs that it adds to the history.</param>
    /// <param name="ClosedCount">The number of runs that the session had taken in or given up by then.</param>
    public sealed record SessionBasis(string Version, string[] Missed, int ClosedCount = 0);

    /// <summary>A call of the application's own agent or chat client. The application keeps its history, so it has no thread.</summary>
    /// <param name="Messages">All messages with their files. The transcript gets only the text of the last one.</param>
    public sealed record OwnCall(IReadOnlyList<ChatMessage> Messages, bool IsStreamed)
    {
        /// <summary>Null without a session.</summary>
        public SessionBasis? Basis { get; init; }

        /// <summary>Earlier runs of the session that have ended without their caller.</summary>
        public List<ChatMessage> Missed { get; init; } = [];

        /// <summary>Earlier runs of the session that still wait.</summary>
        public List<ChatMessage> Paused { get; init; } = [];

        /// <summary>The tools of the call site by their names, each with its guards.</summary>
        public OrderedDictionary<string, string[]> Tools { get; init; } = [];

        /// <summary>The name of an option that only the caller has, since it is code. Null if there is none.</summary>
        public string? CodeOption { get; init; }

        /// <summary>The untrusted sources that the history has read.</summary>
        public string[] Untrusted { get; init; } = [];
    }
}
