namespace AgentNet.Durable.Recording;

/// <summary>A payload that is stored together with entries of a history, such as the result of a step.</summary>
/// <param name="MustBeNew">Whether an existing value of this name shows that another attempt was faster.</param>
internal readonly record struct NamedValue(string Name, byte[] Content, bool MustBeNew)
{
    /// <summary>The conversation that keeps the value; null for the task itself.</summary>
    public string? Owner { get; init; }

    /// <summary>Another value of that conversation. If it is missing, this one is left out.</summary>
    public string? Follows { get; init; }
}
