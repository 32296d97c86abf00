namespace AgentNet.Messages;

public sealed partial class GroupEvent
{
    /// <summary>Shortens the reason. That of a new group is its purpose, which may be longer.</summary>
    internal void ShortenReason() => Reason = Texts.Shorten(Reason, Change == GroupChange.Created ? Texts.MaxLength : Texts.MaxReasonLength);
}
