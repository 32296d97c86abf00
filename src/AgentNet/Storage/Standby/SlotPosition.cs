namespace AgentNet.Storage.Standby;

/// <summary>How far a standby has come in the write-ahead log of the primary, in bytes.</summary>
/// <param name="Written">The end of the log.</param>
/// <param name="Confirmed">The end of the part that the standby has on its disk. Null if the slot is unused, or has lost its part of the log.</param>
internal sealed record SlotPosition(long Written, long? Confirmed)
{
    /// <summary>Whether the standby has a write from after an earlier reading. That proves, without any clock, that it was not promoted by then.</summary>
    public bool Confirms(SlotPosition earlier) => Confirmed > earlier.Written;
}
