namespace AgentNet.Node.Updates;

/// <summary>What an update would do to a task or a thread, from harmless to harmful.</summary>
internal enum Forecast
{
    GoesOn,

    /// <summary>It goes on, with a session that is made anew from its messages.</summary>
    Rebuilt,

    /// <summary>It stays with the version that has begun it.</summary>
    Kept,

    /// <summary>It is held today, and the update does not release it.</summary>
    StillHeld,

    /// <summary>The check could not look at it.</summary>
    Unknown,

    /// <summary>It goes on with a new warning, for example that it repeats work.</summary>
    Warned,

    Held,

    /// <summary>No agent would take it.</summary>
    Stranded,

    Fails,
}
