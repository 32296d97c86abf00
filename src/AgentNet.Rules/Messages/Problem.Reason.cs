using Google.Protobuf;

namespace AgentNet.Messages;

public sealed partial class Problem
{
    /// <summary>Why a task is held, or a model has refused. Decide by this, and never by the words of the message.</summary>
    internal ProblemReason Reason => Attached ?? EarlierReasons.Parse(Code, Message);

    /// <summary>The reason that is stored with this problem, if it has one.</summary>
    internal ProblemReason? Attached
    {
        get => _unknownFields is null ? null : AttachedReason.Parser.ParseFrom(this.ToByteArray()).Reason;
        init
        {
            if (value is not null) this.MergeFrom(new AttachedReason { Reason = value }.ToByteArray());
        }
    }

    internal bool IsFiltered => Reason.IsFiltered;
}
