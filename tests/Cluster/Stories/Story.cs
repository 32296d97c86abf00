namespace ClusterTests.Stories;

/// <summary>A fault, and the checks of what must survive it. Afterwards three nodes are running, or can at least be restarted.</summary>
/// <param name="IsLong">Whether it runs only by its name, or if there is much time.</param>
/// <param name="IsInBackground">Whether the next stories run meanwhile, because it only waits for a node of its own.</param>
internal sealed record Story(string Name, Func<Stage, Task> RunAsync, Setup Setup = Setup.Postgres, bool IsLong = false, bool IsInBackground = false)
{
    /// <summary>All stories in the order in which they run, grouped by setup.</summary>
    public static IReadOnlyList<Story> All { get; } =
    [
        new("limits", LimitsStory.RunAsync, Setup.Sqlite),
        new("kill-coordinator", KillStory.KillCoordinatorAsync, Setup.Sqlite),
        new("kill-all", KillAllStory.RunAsync, Setup.Sqlite),
        new("power-failure", PowerFailureStory.RunAsync, Setup.Sqlite),
        new("full-disk", FullDiskStory.RunAsync, Setup.Sqlite),
        new("hosted-workers", HostedWorkersStory.RunAsync, Setup.Sqlite),
        new("uplink", UplinkStory.RunAsync, Setup.Sqlite),
        new("orders", OrdersStory.RunAsync, Setup.Sqlite),
        new("messages", MessagesStory.RunAsync, Setup.Sqlite, IsLong: true),
        new("pools", PoolsStory.RunAsync, Setup.Sqlite, IsLong: true),
        new("caps", CapsStory.RunAsync, Setup.Sqlite, IsLong: true),
        new("kill-coordinator", KillStory.KillCoordinatorAsync, Setup.Replicated, IsLong: true),
        new("replicas", ReplicasStory.RunAsync, Setup.Replicated),
        new("power-failure", PowerFailureStory.RunAsync, Setup.Replicated),
        new("full-disk", FullDiskStory.RunAsync, Setup.Replicated, IsLong: true),
        new("history", HistoryStory.RunAsync, Setup.Replicated, IsLong: true),
        new("orders", OrdersStory.RunAsync, Setup.Replicated, IsLong: true),
        new("zones", ZonesStory.RunAsync, Setup.Replicated, IsLong: true),
        new("five-replicas", FiveReplicasStory.RunAsync, Setup.FiveReplicas, IsLong: true),
        new("slow-copy", SlowCopyStory.RunAsync, Setup.LargeReplicas, IsLong: true),
        new("standby", StandbyStory.RunAsync, Setup.TwoRegions, IsLong: true, IsInBackground: true),
        new("load", LoadStory.RunAsync, IsLong: true),
        new("stored-texts", StoredTextsStory.RunAsync),
        new("kill-node", KillStory.KillNodeAsync),
        new("kill-coordinator", KillStory.KillCoordinatorAsync, IsLong: true),
        new("conversation", ConversationStory.RunAsync, IsLong: true),
        new("protocol", ProtocolStory.RunAsync),
        new("rolling-update", RollingUpdateStory.RunAsync),
        new("network", NetworkStory.RunAsync),
        new("moving-agents", MovingAgentsStory.RunAsync, IsLong: true),
        new("lonely-node", BootstrapStory.RunAloneAsync, IsInBackground: true),
        new("workers", WorkersStory.RunAsync),
        new("blocked-threads", BlockedThreadsStory.RunAsync),
        new("partition", PartitionStory.RunAsync),
        new("silence", SilenceStory.RunAsync, IsLong: true),
        new("survivor", SurvivorStory.RunAsync, IsLong: true),
        new("state", StateStory.RunAsync),
        new("freeze", FreezeStory.RunAsync),
        new("schedule", ScheduleStory.RunAsync),
        new("no-database", DatabaseStory.RunAsync),
        new("failover", FailoverStory.RunAsync),
        new("lost-rows", LostRowsStory.RunAsync),
        new("backup", BackupStory.RunAsync),
        new("shared-database", SharedDatabaseStory.RunAsync),
        new("restore", RestoreStory.RunAsync),
        new("pooler", PoolerStory.RunAsync),
        new("bootstrap", BootstrapStory.RunAsync),
        new("messages", MessagesStory.RunAsync, IsLong: true),
        new("wear", WearStory.RunAsync, IsLong: true),
        new("orders", OrdersStory.RunAsync, IsLong: true),
        new("upgrade", UpgradeStory.RunAsync, Setup.Earlier),
        new("sleepers", SleepersStory.RunAsync, Setup.WithoutHistory),
    ];
}
