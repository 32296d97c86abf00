using AgentNet.People;

namespace AgentNet;

/// <summary>What a rule decides about a call. A refusal wins over a question, and a question over <see cref="Allow"/>.</summary>
public sealed class CallVerdict
{
    private CallVerdict()
    {
    }

    public static CallVerdict Allow { get; } = new();

    internal string? Refusal { get; private init; }

    internal string AskReason { get; private init; } = "";

    /// <summary>Empty unless a person is asked.</summary>
    internal Addressee?[] Approvers { get; private init; } = [];

    /// <param name="reason">The model reads it, and may repeat it to the user.</param>
    public static CallVerdict Refuse(string reason)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(reason);
        return new CallVerdict { Refusal = reason };
    }

    /// <summary>Lets the call wait for an approval.</summary>
    /// <param name="to">Null if only clients with keys may answer.</param>
    /// <param name="reason">A sentence before the question, which names the tool and its arguments.</param>
    public static CallVerdict Ask(Addressee? to, string? reason = null) => new() { Approvers = [to], AskReason = reason ?? "" };

    /// <summary>Returns the stricter verdict. Two questions are merged, with both reasons and approvers.</summary>
    internal CallVerdict Combine(CallVerdict later) =>
        Refusal is not null || later == Allow ? this
        : later.Refusal is not null || this == Allow ? later
        : new CallVerdict
        {
            Approvers = [.. Approvers, .. later.Approvers],
            AskReason = AskReason.Contains(later.AskReason, StringComparison.Ordinal) ? AskReason : $"{AskReason} {later.AskReason}".Trim(),
        };
}
