namespace AgentNet.Messages;

public sealed partial class Usage
{
    // Without rounding, errors of floating-point sums would add up.
    private const int Decimals = 9;

    public long Tokens => InputTokens + OutputTokens;

    /// <summary>Adds one usage and subtracts another one that was counted before. Null without any usage: no language model was involved.</summary>
    internal static Usage? Sum(Usage? used, Usage? more, Usage? less) => (used ?? more) is null ? null : new()
    {
        InputTokens = (used?.InputTokens ?? 0) + (more?.InputTokens ?? 0) - (less?.InputTokens ?? 0),
        OutputTokens = (used?.OutputTokens ?? 0) + (more?.OutputTokens ?? 0) - (less?.OutputTokens ?? 0),
        CachedTokens = (used?.CachedTokens ?? 0) + (more?.CachedTokens ?? 0) - (less?.CachedTokens ?? 0),
        ReasoningTokens = (used?.ReasoningTokens ?? 0) + (more?.ReasoningTokens ?? 0) - (less?.ReasoningTokens ?? 0),
        Cost = Math.Round((used?.Cost ?? 0) + (more?.Cost ?? 0) - (less?.Cost ?? 0), Decimals),
    };
}
