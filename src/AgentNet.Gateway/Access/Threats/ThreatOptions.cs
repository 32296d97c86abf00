using System.ComponentModel.DataAnnotations;

namespace AgentNet.Gateway.Access.Threats;

/// <summary>When a node raises an alert about a caller, and which callers it then suspends. Each node counts on its own.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ThreatOptions
{
    /// <summary>The number of refused requests in a minute that raises an alert.</summary>
    [Range(1, int.MaxValue)]
    public int RefusalsPerMinute { get; set; } = 60;

    /// <summary>How many times its usual requests a caller must send in a minute to raise an alert.</summary>
    [Range(2, int.MaxValue)]
    public int SurgeFactor { get; set; } = 10;

    /// <summary>The smallest number of requests in a minute that counts as a surge.</summary>
    [Range(1, int.MaxValue)]
    public int MinSurgeRequests { get; set; } = 600;

    /// <summary>The clients that an alert suspends: names in Gateway:Clients, or subjects of tokens. List none that passes on requests of others.</summary>
    public string[] SuspendClients { get; set; } = [];

    /// <summary>Whether an alert about a user suspends that user.</summary>
    public bool SuspendPeople { get; set; }

    /// <summary>How long a suspension lasts.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan SuspendFor { get; set; } = TimeSpan.FromMinutes(5);

    internal IEnumerable<string> FindProblems(GatewayOptions gateway)
    {
        foreach (var name in SuspendClients)
        {
            var client = gateway.Clients.GetValueOrDefault(name);
            if (client is null && gateway.JwtAuthority is null)
                yield return $"Gateway:Threats:SuspendClients contains '{name}', which is not in Gateway:Clients. Correct the name.";
            if (client is { SpeaksForPeople: true })
                yield return $"Gateway:Threats:SuspendClients cannot contain '{name}': one of its users could lock out all others. Set SuspendPeople instead.";
        }
    }
}
