using System.Globalization;
using System.Text;
using AgentNet.Costs;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Caps;

/// <summary>What one tenant or person has used of a cap in one period.</summary>
internal sealed class Allowance(Cap cap, string key, int firstDay, string tenant)
{
    private const double NearlyUsed = 0.8;

    private long _usedTokens;
    private long _usedNanos;
    private long _reservedTokens;
    private long _reservedNanos;

    public Cap Cap => cap;

    public string Tenant { get; } = cap.Options.For == Cap.ForNetwork ? "" : tenant;

    /// <summary>Empty unless the cap is for people, and the person is not forgotten.</summary>
    public string Person { get; set; } = "";

    public long EndsAt { get; } = cap.EndOf(firstDay * CostUnits.MillisecondsPerDay);

    /// <summary>How often a person has allowed as much again. The answers are the record: the next coordinator learns them from the nodes.</summary>
    public int Extensions { get; private set; }

    /// <summary>Whether the last request did not fit.</summary>
    public bool IsReached { get; set; }

    public bool IsNearlyUsed => IsReached || Share >= NearlyUsed;

    public double Share => Math.Max(_usedTokens / (double?)MaxTokens ?? 0, _usedNanos / MaxNanos ?? 0);

    /// <summary>The id of the question that extends it next. A tenant's question lies outside of the tenant, so its clients cannot answer it.</summary>
    public string QuestionId
    {
        get
        {
            Span<byte> hash = stackalloc byte[32];
            Sha256.Hash(Encoding.UTF8.GetBytes($"{cap.Name.ToLowerInvariant()} {key} {firstDay} {DescribeLimit()}"), hash);
            return TenantId.Add(cap.Options.For == Cap.ForPerson ? Tenant : "", $"cap-{Convert.ToHexStringLower(hash[..12])}-{Extensions + 1}");
        }
    }

    private long? MaxTokens => cap.Options.Tokens * (1 + Extensions);

    private double? MaxNanos => cap.Options.Cost * 1e9 * (1 + Extensions);

    public void Add(long tokens, long nanos, bool isRunning)
    {
        if (isRunning) (_reservedTokens, _reservedNanos) = (_reservedTokens + tokens, _reservedNanos + nanos);
        else (_usedTokens, _usedNanos) = (_usedTokens + tokens, _usedNanos + nanos);
    }

    public void Extend() => (Extensions, IsReached) = (Extensions + 1, false);

    /// <summary>Returns how many tokens an answer can have after this input. It is negative if the input does not fit.</summary>
    /// <param name="besideRunning">Whether the reservations of running requests count, of which most will be released.</param>
    public long FindRoom(Usage input, double outputPrice, bool besideRunning) => besideRunning
        ? FindRoom(input, outputPrice, _usedTokens + _reservedTokens, _usedNanos + _reservedNanos)
        : FindRoom(input, outputPrice, _usedTokens, _usedNanos);

    /// <summary>Returns the room at the beginning of a period.</summary>
    public long FindWholeRoom(Usage input, double outputPrice) => FindRoom(input, outputPrice, 0, 0);

    public string DescribeLimit() => new Budget { Tokens = cap.Options.Tokens ?? 0, Cost = cap.Options.Cost ?? 0 }.Describe();

    public string DescribeOwner() => cap.Options.For switch
    {
        Cap.ForNetwork => "The network",
        Cap.ForTenant => $"Tenant '{Tenant}'",
        _ => $"{(Person == "" ? "A forgotten person" : $"Person '{Person}'")}{(Tenant == "" ? "" : $" of tenant '{Tenant}'")}",
    };

    public CapUse Describe() => new()
    {
        Cap = cap.Name,
        Share = Share,
        IsReached = IsReached,
        Message = string.Create(
            CultureInfo.InvariantCulture,
            $"{DescribeOwner()} has used {Math.Floor(Share * 100)} % of the quota '{cap.Name}', which allows {DescribeLimit()} until {Cap.Describe(EndsAt)}")
            + (Extensions == 0 ? "" : $", and was granted {Extensions + 1} times") + (IsReached ? ". The next request does not fit." : "."),
    };

    private long FindRoom(Usage input, double outputPrice, long tokens, long nanos)
    {
        var room = MaxTokens - tokens - input.InputTokens ?? long.MaxValue;
        if (MaxNanos is not { } max || (input.Cost <= 0 && outputPrice <= 0)) return room;

        var left = max - nanos - CostUnits.ToNanos(input.Cost);
        return left < 0 ? -1 : outputPrice > 0 ? Math.Min(room, (long)(left / 1e9 / outputPrice)) : room;
    }
}
