namespace AgentNet.Storage.Moving;

/// <summary>Inserts rows in one transaction, without keeping them in memory. Disposing of it discards what was not committed.</summary>
internal interface IRowBatch : IDisposable
{
    void Add(object?[] row);

    void Commit();
}
