namespace AgentNet.Storage.Moving;

/// <param name="From">The place of the source, for people.</param>
/// <param name="Tables">The number of verified rows in each table. It is empty if an earlier run has finished the move.</param>
/// <param name="KeptRows">The rows that an earlier run had copied.</param>
internal sealed record MoveResult(string From, string To, IReadOnlyDictionary<string, long> Tables, long KeptRows)
{
    public long Rows => Tables.Values.Sum();

    public bool WasDone => Tables.Count == 0;
}
