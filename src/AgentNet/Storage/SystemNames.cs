namespace AgentNet.Storage;

/// <summary>
/// The names that the network itself uses in places where clients choose names too. A feature that needs such a name adds it here.
/// </summary>
internal static class SystemNames
{
    // The journal has the events of an agent under this prefix and its id.
    public const string AgentJournalPrefix = "agent-";

    // Owners of payloads. They have a space, which the id of a task cannot have, and no '@', which the id of a conversation must have.
    public const string DashboardOwner = "system dashboard";
    public const string KeyRingOwner = "system key ring";
    public const string ConnectionsOwner = "system connections";
    public const string CertificateOwnerPrefix = "system certificate ";
    public const string AccountOwnerPrefix = "accounts ";
    public const string AgentOwnerPrefix = "agent ";
    public const string NotesOwnerPrefix = "notes ";
    public const string SignalOwnerPrefix = "signal ";

    // Keys of shared state. Earlier versions read them under these names, so the API refuses to write them instead.
    public const string BlockedClientsKey = "blocked-clients";
    public const string ConnectionsKey = "connections";
    public const string ConnectedServicesKey = "connected-services";
    public const string HostedWorkerCommandsKey = "hosted-worker-commands";
    public const string NodeResourcesKey = "node-resources";
    public const string WorkerHealthKey = "worker-health";
    public const string WorkerStatusKey = "worker-status";
    public const string RefusedRequestsKeyPrefix = "refused-requests:";

    /// <summary>Whether a key of shared state, outside of any tenant, belongs to the network.</summary>
    public static bool IsStateKey(string key) =>
        key is BlockedClientsKey or ConnectionsKey or ConnectedServicesKey or NodeResourcesKey or WorkerHealthKey or WorkerStatusKey
            or HostedWorkerCommandsKey
        || key.StartsWith(RefusedRequestsKeyPrefix, StringComparison.Ordinal);
}
