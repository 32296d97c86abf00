namespace AgentNet.Durable.Matching;

/// <summary>What earlier attempts have left for an operation. Equal operations with the same result can be swapped without harm.</summary>
/// <param name="Content">Null if it cannot be compared, like a failure or a large result.</param>
internal readonly record struct UseResult(ReadOnlyMemory<byte>? Content)
{
    /// <summary>The operation has not ended. No JSON is empty.</summary>
    public static UseResult None => new(ReadOnlyMemory<byte>.Empty);

    public static UseResult Unique => default;

    public bool IsNone => Content is { IsEmpty: true };

    public bool IsSame(UseResult other) => Content is { } own && other.Content is { } others && own.Span.SequenceEqual(others.Span);
}
