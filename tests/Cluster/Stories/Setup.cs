namespace ClusterTests.Stories;

/// <summary>What the nodes of a story share.</summary>
internal enum Setup
{
    /// <summary>A folder with SQLite, and no certificates.</summary>
    Sqlite,

    /// <summary>Nothing but a certificate: each node stores everything in a folder of its own.</summary>
    Replicated,

    /// <summary>The same with five nodes instead of three.</summary>
    FiveReplicas,

    /// <summary>Three replicas for a story that leaves a store too large for the others.</summary>
    LargeReplicas,

    /// <summary>Nothing: the story starts two regions, each with its own nodes and PostgreSQL server.</summary>
    TwoRegions,

    /// <summary>A PostgreSQL database and a certificate, as on several machines.</summary>
    Postgres,

    /// <summary>A PostgreSQL server. The story creates a database there, and starts its own nodes.</summary>
    OwnNodes,

    /// <summary>A PostgreSQL database, and an earlier version of their program.</summary>
    Earlier,

    /// <summary>The same with the last version whose tasks have no history.</summary>
    WithoutHistory,

    /// <summary>That version with a folder with SQLite.</summary>
    OldSqlite,

    /// <summary>That version with a replicated store.</summary>
    OldReplicas,

    /// <summary>A PostgreSQL database, and the last release that marks no untrusted work.</summary>
    WithoutMarks,

    /// <summary>The same with the release before the last one.</summary>
    PreviousRelease,

    /// <summary>The same with the last release.</summary>
    LastRelease,

    /// <summary>The same for a story in which an administrator takes over the database.</summary>
    Managed,
}
