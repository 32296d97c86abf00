namespace AgentNet.Messages;

internal sealed partial class HistoryRow
{
    /// <summary>Records the defaults of the task in this row, unless they are unknown.</summary>
    public HistoryRow With(string? defaults)
    {
        if (defaults is not null) Defaults = defaults;
        return this;
    }
}
