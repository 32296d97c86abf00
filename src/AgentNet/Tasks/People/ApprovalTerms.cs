using System.Text.Json.Serialization;
using AgentNet.People;

namespace AgentNet.Tasks.People;

/// <summary>What an <see cref="Addressee"/> has beside its name. A verdict stores this apart, so earlier releases can still read its approvers.</summary>
/// <param name="Limit">How long the question stays open.</param>
/// <param name="Then">The name of the addressee who is asked after that.</param>
internal sealed record ApprovalTerms(TimeSpan? Limit = null, string? Then = null, ApprovalTerms? TermsOfThen = null, bool NeedsFourEyes = false)
{
    /// <summary>How many people must approve besides the first one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int FurtherApprovers { get; init; }
}
