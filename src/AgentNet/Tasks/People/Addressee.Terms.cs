using AgentNet.Messages;
using AgentNet.Tasks.People;

namespace AgentNet.People;

/// <summary>Approvals that expire, or need four eyes. See docs/durable/approvals.md.</summary>
public sealed partial record Addressee
{
    private const int MaxQuorum = 10;

    private static readonly TimeSpan LongestLimit = TimeSpan.FromDays(3650);

    internal ApprovalTerms? Terms { get; init; }

    internal bool IsPerson => _text == TaskRequest.ToPerson;

    internal bool NeedsFourEyes => Terms is { NeedsFourEyes: true };

    /// <summary>The addressee who is asked when the question has expired. With four eyes, that is never the person of the task.</summary>
    internal Addressee? Fallback => Terms?.Then is not { } then || (NeedsFourEyes && then == TaskRequest.ToPerson)
        ? null
        : new Addressee(then) { Terms = NeedsFourEyes ? WithFourEyes(Terms.TermsOfThen) : Terms.TermsOfThen };

    /// <summary>Lets an approval expire. That denies the call, or passes the question on.</summary>
    /// <param name="limit">Counts from when the question is asked, also over restarts.</param>
    /// <param name="then">Is asked instead after that time, and may have a limit too.</param>
    /// <exception cref="ArgumentOutOfRangeException">The limit is not positive, or over ten years.</exception>
    /// <exception cref="InvalidOperationException">This addressee has a limit already, or four eyes are combined with <see cref="Person"/>.</exception>
    public Addressee Within(TimeSpan limit, Addressee? then = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, LongestLimit);
        if (Terms?.Limit is not null)
            throw new InvalidOperationException($"{this} has a limit already. Nest further ones, as in a.Within(time, then: b.Within(time, then: c)).");

        if (QuorumOf(then) > 1) throw new InvalidOperationException("Each question that expires is passed on to one user. Give the first addressee the quorum.");

        var limited = this with { Terms = new ApprovalTerms(limit, then?._text, then?.Terms) { FurtherApprovers = QuorumOf(this) - 1 } };
        return NeedsFourEyes || then is { NeedsFourEyes: true } ? limited.WithFourEyes() : limited;
    }

    /// <summary>
    /// Demands that each approval of the call comes from another user, and none from the user of the task. Clients with keys
    /// can then only deny it.
    /// </summary>
    /// <exception cref="InvalidOperationException">The question goes to <see cref="Person"/>, at once or when it has expired.</exception>
    public Addressee WithFourEyes()
    {
        var asksPerson = IsPerson;
        for (var terms = Terms; terms is not null; terms = terms.TermsOfThen) asksPerson |= terms.Then == TaskRequest.ToPerson;
        return asksPerson
            ? throw new InvalidOperationException("With four eyes, nobody approves their own request. Use Addressee.Role instead of Addressee.Person.")
            : this with { Terms = WithFourEyes(Terms) };
    }

    /// <summary>Demands the approvals of several different users with this role, one after the other. This includes <see cref="WithFourEyes()"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The number is not from 2 to 10.</exception>
    /// <exception cref="InvalidOperationException">The question goes to <see cref="Person"/>, at once or when it has expired.</exception>
    public Addressee WithQuorum(int people)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(people, 2);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(people, MaxQuorum);
        return WithFourEyes().WithPeople(people);
    }

    /// <summary>Returns a demand that only its own addressee can meet. Without terms, a role stands in for the person, and a key for both.</summary>
    internal Addressee Insist() => Terms is null ? this with { Terms = new ApprovalTerms() } : this;

    internal Addressee WithoutLimit() => Terms is null ? this : this with { Terms = Terms with { Limit = null, Then = null, TermsOfThen = null } };

    internal bool IsSameAs(Addressee? other) => _text == other?._text;

    /// <summary>Returns this demand so that it needs another person than earlier ones for the same role, if it is for four eyes.</summary>
    internal Addressee After(IEnumerable<Addressee?> earlier) => NeedsFourEyes && earlier.Where(IsSameAs).Select(QuorumOf).DefaultIfEmpty().Max() is > 0 and var people
        ? WithPeople(Math.Max(QuorumOf(this), people + 1))
        : this;

    /// <summary>Returns a demand for each person of a quorum.</summary>
    internal static IEnumerable<Addressee?> Split(Addressee? demand) => Enumerable.Repeat(demand?.WithPeople(1), QuorumOf(demand));

    /// <summary>Returns the approvers of a call, in order and without those whose approval another one makes needless.</summary>
    /// <param name="wanted">Null stands for clients with keys, who can answer all questions.</param>
    /// <param name="approved">Those who have approved the call already.</param>
    internal static Addressee?[] Reduce(IReadOnlyList<Addressee?> wanted, params Addressee?[] approved)
    {
        var needsFourEyes = wanted.Concat(approved).Any(one => one is { NeedsFourEyes: true });
        var merged = wanted.GroupBy(one => one?._text).Select(same => same.Aggregate(Merge))
            .Select(one => needsFourEyes && one is not null && one != Person ? one with { Terms = WithFourEyes(one.Terms) } : one).ToList();
        return
        [
            .. from one in merged
               let missing = QuorumOf(one) - approved.Where(other => Covers(other, one)).Sum(QuorumOf)
               where missing > 0 && !merged.Exists(other => other != one && Covers(other, one))
               select one?.WithPeople(missing),
        ];
    }

    /// <summary>Gives a question its deadline, and excludes those who have approved its call.</summary>
    internal void ApplyTo(TaskRequest question, DateTimeOffset now, IEnumerable<string> approvedBy)
    {
        if (Terms?.Limit is { } limit) question.Deadline = (now + limit).ToUnixTimeMilliseconds();
        if (NeedsFourEyes && !IsPerson) FourEyes.Demand(question, approvedBy);
    }

    private static int QuorumOf(Addressee? demand) => 1 + (demand?.Terms?.FurtherApprovers ?? 0);

    private Addressee WithPeople(int people) => Terms is null ? this : this with { Terms = Terms with { FurtherApprovers = people - 1 } };

    private static ApprovalTerms WithFourEyes(ApprovalTerms? terms) => (terms ?? new ApprovalTerms()) with { NeedsFourEyes = true };

    /// <summary>Returns the stricter of two demands for one addressee. Another may answer instead only if both allow that.</summary>
    private static Addressee? Merge(Addressee? one, Addressee? other)
    {
        if (one is null || other is null || one == other) return one;

        var kept = HasFallbackOf(one, other) ? one.Terms : null;
        var limit = ((TimeSpan?[])[one.Terms?.Limit, other.Terms?.Limit]).Min();
        var merged = one with { Terms = new ApprovalTerms(limit, kept?.Then, kept?.TermsOfThen, one.NeedsFourEyes || other.NeedsFourEyes) };
        return merged.WithPeople(Math.Max(QuorumOf(one), QuorumOf(other)));
    }

    private static bool HasFallbackOf(Addressee one, Addressee other) =>
        one.Terms?.Then == other.Terms?.Then && one.Terms?.TermsOfThen == other.Terms?.TermsOfThen;

    // One role cannot approve for another, and terms hold only for the question to their own addressee.
    private static bool Covers(Addressee? one, Addressee? other)
    {
        if (one is null) return other?.Terms is null;
        if (other is null) return false;

        return other == Person
            || (one._text == other._text && (one.NeedsFourEyes || !other.NeedsFourEyes) && (one.Terms?.Then is null || HasFallbackOf(one, other)));
    }
}
