using System.Collections.Immutable;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Runs;

/// <summary>A run, and how much of its answer the caller has got. It has no content, and is the same for every source of the answer.</summary>
internal sealed record RunPosition(string TaskId)
{
    /// <summary>The progress of each member of a team. The agent itself has the empty name.</summary>
    public ImmutableDictionary<string, Mark> Members { get; init; } = [];

    public long InputTokens { get; init; }

    public long OutputTokens { get; init; }

    /// <summary>Whether the last that the caller has got is the notice that the run waits.</summary>
    public bool HasNotice { get; init; }

    /// <summary>The question, if this is the id of an approval request.</summary>
    public string? Question { get; init; }

    /// <summary>Returns null for anything else. A page may have sent it.</summary>
    public static RunPosition? TryRead(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize<RunPosition>(json, ChatInput.Json) is { Members: not null } read && RunSubmitter.IsIdOfRun(read.TaskId)
                && read.Members.Values.All(mark => mark.Start >= 0 && mark.Start <= mark.Length) ? read : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, ChatInput.Json);

    public ResponseContinuationToken ToToken() => new LazyToken(this);

    /// <summary>Counts characters. All before the last message is stored, but another attempt may write that one anew.</summary>
    /// <param name="Start">Where the last message begins.</param>
    /// <param name="Hash">The hash of the last message so far.</param>
    public readonly record struct Mark(int Start, int Length, uint Hash)
    {
        public static Mark At(int start) => new(start, start, 0);

        public Mark Add(ReadOnlySpan<char> text)
        {
            var hash = Hash;
            foreach (var character in text) hash = unchecked((hash ^ character) * 16777619);
            return new Mark(Start, Length + text.Length, hash);
        }
    }

    /// <summary>Each update has a token, and few are ever read.</summary>
    private sealed class LazyToken(RunPosition position) : ResponseContinuationToken
    {
        public override ReadOnlyMemory<byte> ToBytes() => position.ToBytes();
    }
}
