using AgentNet.Diagnosis;

namespace AgentNet.Node.Diagnosis;

/// <summary>The rules for a database that is unavailable, has lost writes, or lacks the store of the data folder.</summary>
internal static class DatabaseFindings
{
    private static readonly TimeSpan TimeToShowLoss = TimeSpan.FromDays(1);

    public static IEnumerable<Finding> Find(NetworkHealth network)
    {
        if (network.DatabaseProblem is { } problem)
        {
            yield return new Finding(
                "database-unavailable", "store", FindingLevel.Wrong, "", "No PostgreSQL server accepts writes",
                $"{problem} The nodes continue by themselves once one does.");
        }

        if (network.UnusedStore is { } advice)
            yield return new Finding("store-unused", "store", FindingLevel.Warning, "", "The data folder has a store that the cluster does not use", advice);

        if (network.LostWritesAt is { } time && network.At - time < TimeToShowLoss)
        {
            yield return new Finding(
                "writes-lost", "store", FindingLevel.Warning, "", "The database has lost writes that it had confirmed",
                $"This was noticed at {time:u}, most likely after a failover to an asynchronous standby. The cluster has continued with what was left, "
                + "and steps may have run again. Send the tasks and signals from before the failover again, with the same ids. "
                + "A synchronous standby prevents this.");
        }
    }
}
