namespace ClusterTests.Stories;

/// <summary>A fault, and the checks of what must survive it. Afterwards three nodes are running, or can at least be restarted.</summary>
/// <param name="IsLarge">Whether it has more clients, and in some stories more tasks or faults.</param>
/// <param name="IsInBackground">Whether the next stories run meanwhile, because it only waits for a node of its own.</param>
/// <param name="IsOnlyInSoak">Whether it takes minutes even in its usual size, or repeats another story with other settings.</param>
internal sealed record Story(
    string Name, Func<Stage, Task> RunAsync, Setup Setup = Setup.Postgres, bool IsLarge = false, bool IsInBackground = false, bool IsOnlyInSoak = false)
{
    /// <summary>The stories of each step of .ci/run, in the order in which they run. Each "soak-N" also has a shorter "stories-N".</summary>
    public static OrderedDictionary<string, Story[]> Parts { get; } = AddShortParts(new()
    {
        ["soak-1"] =
        [
            new("limits", LimitsStory.RunAsync, Setup.Sqlite),
            new("kill-coordinator", KillStory.KillCoordinatorAsync, Setup.Sqlite, IsLarge: true),
            new("kill-all", KillAllStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("power-failure", PowerFailureStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("full-disk", FullDiskStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("hosted-workers", HostedWorkersStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("uplink", UplinkStory.RunAsync, Setup.Sqlite),
            new("sealed-values", SealedValuesStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("orders", OrdersStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("orders-oldest", OrdersStory.RunWithOldestDefaultsAsync, Setup.Sqlite, IsOnlyInSoak: true),
            new("sagas", SagasStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("messages", MessagesStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("pools", PoolsStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("bidding", BiddingStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("caps", CapsStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("outage", OutageStory.RunAsync, Setup.Sqlite, IsOnlyInSoak: true),
            new("injection", InjectionStory.RunAsync, Setup.Sqlite),
        ],
        ["soak-2"] =
        [
            new("kill-coordinator", KillStory.KillCoordinatorAsync, Setup.Replicated, IsLarge: true),
            new("replicas", ReplicasStory.RunAsync, Setup.Replicated, IsLarge: true),
            new("power-failure", PowerFailureStory.RunAsync, Setup.Replicated, IsLarge: true),
            new("full-disk", FullDiskStory.RunAsync, Setup.Replicated, IsLarge: true),
            new("history", HistoryStory.RunAsync, Setup.Replicated, IsLarge: true),
            new("orders", OrdersStory.RunAsync, Setup.Replicated, IsLarge: true),
            new("zones", ZonesStory.RunAsync, Setup.Replicated, IsLarge: true),
            new("injection", InjectionStory.RunAsync, Setup.Replicated),
            new("five-replicas", FiveReplicasStory.RunAsync, Setup.FiveReplicas, IsLarge: true, IsOnlyInSoak: true),
            new("slow-copy", SlowCopyStory.RunAsync, Setup.LargeReplicas, IsLarge: true, IsOnlyInSoak: true),
        ],
        ["soak-3"] =
        [
            new("load", LoadStory.RunAsync),
            new("stored-texts", StoredTextsStory.RunAsync),
            new("kill-node", KillStory.KillNodeAsync),
            new("kill-coordinator", KillStory.KillCoordinatorAsync),
            new("conversation", ConversationStory.RunAsync),
            new("protocol", ProtocolStory.RunAsync),
            new("rolling-update", RollingUpdateStory.RunAsync),
            new("network", NetworkStory.RunAsync),
            new("moving-agents", MovingAgentsStory.RunAsync),
            new("lonely-node", BootstrapStory.RunAloneAsync, IsInBackground: true),
            new("workers", WorkersStory.RunAsync),
            new("blocked-threads", BlockedThreadsStory.RunAsync),
            new("partition", PartitionStory.RunAsync),
            new("silence", SilenceStory.RunAsync),
            new("large-silence", SilenceStory.RunInLargeClusterAsync, IsOnlyInSoak: true),
            new("broken-link", BrokenLinkStory.RunAsync),
            new("survivor", SurvivorStory.RunAsync),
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
            new("messages", MessagesStory.RunAsync),
            new("orders", OrdersStory.RunAsync),
            new("injection", InjectionStory.RunAsync),
        ],
        ["soak-4"] =
        [
            new("limits", LimitsStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("uplink", UplinkStory.RunAsync, Setup.Sqlite, IsLarge: true),
            new("identical", IdenticalInstancesStory.RunAsync, Setup.OwnNodes),
            new("from-single-node", DiscoveryStory.ReplaceSingleNodeAsync, Setup.OwnNodes),
            new("from-seeds", DiscoveryStory.LeaveSeedsAsync, Setup.OwnNodes),
            new("last-node", DiscoveryStory.LoseLastNodeAsync, Setup.OwnNodes),
            new("outsiders", DiscoveryStory.KeepOutsidersOutAsync, Setup.OwnNodes),
            new("sidecar", SidecarStory.RunAsync, Setup.OwnNodes),
            new("wait-sqlite", WaitingStory.RunOnSqliteAsync, Setup.OwnNodes, IsOnlyInSoak: true),
            new("wait-postgres", WaitingStory.RunOnPostgresAsync, Setup.OwnNodes),
            new("consent-sqlite", ConsentStory.RunOnSqliteAsync, Setup.OwnNodes, IsOnlyInSoak: true),
            new("consent-replicas", ConsentStory.RunOnReplicasAsync, Setup.OwnNodes, IsOnlyInSoak: true),
            new("consent-postgres", ConsentStory.RunOnPostgresAsync, Setup.OwnNodes, IsLarge: true),
        ],
        ["soak-5"] =
        [
            new("load", LoadStory.RunAsync, IsLarge: true),
            new("overload", OverloadStory.RunAsync, Setup.OwnNodes),
            new("schedule", ScheduleStory.RunAsync, IsLarge: true),
            new("unconfirmed", UnconfirmedStory.RunAsync, Setup.OwnNodes),
            new("silent-primary", PrimaryStory.GoSilentAsync, Setup.OwnNodes),
            new("demoted-primary", PrimaryStory.ReturnAsStandbyAsync, Setup.OwnNodes),
            new("password", PrimaryStory.ChangePasswordAsync, Setup.OwnNodes),
            new("lost-writes", LostWritesStory.RunAsync, Setup.OwnNodes),
            new("standby", StandbyStory.RunAsync, Setup.TwoRegions, IsInBackground: true, IsOnlyInSoak: true),
        ],
        ["soak-10"] =
        [
            new("sick-coordinator", SickNodeStory.InfectCoordinatorAsync, Setup.OwnNodes, IsOnlyInSoak: true),
            new("sick-node", SickNodeStory.InfectOtherAsync, Setup.OwnNodes, IsOnlyInSoak: true),
            new("all-sick", SickNodeStory.InfectAllAsync, Setup.OwnNodes, IsLarge: true),
            new("drain", DrainStory.RunAsync, Setup.OwnNodes, IsLarge: true),
            new("poison", PoisonStory.RunAsync, Setup.OwnNodes),
        ],
        ["updates"] =
        [
            new("releases", ReleasesStory.RunAsync, Setup.OwnNodes),
        ],
        ["wear"] =
        [
            new("wear", WearStory.RunAsync, IsLarge: true),
        ],
        ["upgrade"] =
        [
            new("upgrade", UpgradeStory.RunAsync, Setup.LastRelease),
            new("upgrade-managed", ManagedUpgradeStory.RunAsync, Setup.Managed),
            new("upgrade-previous", UpgradeStory.RunAsync, Setup.PreviousRelease),
        ],
        ["all-upgrades"] =
        [
            new("releases", ReleasesStory.RunAsync, Setup.OwnNodes),
            new("upgrade", UpgradeStory.RunAsync, Setup.LastRelease),
            new("upgrade-managed", ManagedUpgradeStory.RunAsync, Setup.Managed),
            new("upgrade-previous", UpgradeStory.RunAsync, Setup.PreviousRelease),
            new("upgrade-unmarked", UpgradeStory.RunWithoutMarksAsync, Setup.WithoutMarks),
            new("upgrade-oldest", OldReleaseStory.RunAsync, Setup.Earlier),
            new("sleepers", SleepersStory.RunAsync, Setup.WithoutHistory),
            new("sleepers", SleepersStory.RunAsync, Setup.OldSqlite),
            new("sleepers", SleepersStory.RunAsync, Setup.OldReplicas),
        ],
        ["gate"] =
        [
            new("kill-coordinator", KillStory.KillCoordinatorAsync, Setup.Sqlite),
            new("orders", OrdersStory.RunAsync, Setup.Sqlite),
            new("replicas", ReplicasStory.RunAsync, Setup.Replicated),
            new("partition", PartitionStory.RunAsync),
        ],
    });

    /// <summary>Each story once for each of its setups, in the usual size.</summary>
    public static IReadOnlyList<Story> All { get; } =
        [.. Parts.Values.SelectMany(part => part).DistinctBy(story => (story.Name, story.Setup)).Select(story => story with { IsLarge = false })];

    /// <summary>Whether a part also judges the promised times, and so needs a quiet machine.</summary>
    public static bool JudgesTimes(string? part) =>
        part is not ("gate" or "updates" or "upgrade") && part?.StartsWith("stories-", StringComparison.Ordinal) != true;

    /// <summary>These parts and the gate together run a story once, on one store and in its usual size.</summary>
    private static OrderedDictionary<string, Story[]> AddShortParts(OrderedDictionary<string, Story[]> parts)
    {
        var taken = parts["gate"].Select(story => story.Name).ToHashSet();
        foreach (var (name, stories) in parts.Where(part => part.Key.StartsWith("soak-", StringComparison.Ordinal)).ToList())
        {
            var left = stories.Where(story => !story.IsOnlyInSoak && taken.Add(story.Name));
            parts[name.Replace("soak", "stories")] = [.. left.Select(story => story with { IsLarge = false })];
        }

        return parts;
    }
}
