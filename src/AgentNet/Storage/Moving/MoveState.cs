namespace AgentNet.Storage.Moving;

/// <summary>The part that a place has in the last move of its store. The names are stored.</summary>
internal enum MoveState
{
    /// <summary>The place has a copy that is not complete or not verified.</summary>
    Arriving,

    /// <summary>The place has the store.</summary>
    Arrived,

    /// <summary>The place has an outdated copy.</summary>
    Left,
}
