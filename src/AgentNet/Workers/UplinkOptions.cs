using System.ComponentModel.DataAnnotations;
using AgentNet.Common;
using AgentNet.Registry;

namespace AgentNet.Workers;

/// <summary>The section "AgentNet:Uplink": another cluster, which may use capabilities of this one. All connections go from here to there.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class UplinkOptions
{
    /// <summary>The address of a node of the other cluster, such as https://headquarters.example.com.</summary>
    public Uri? Url { get; set; }

    /// <summary>A key of the other cluster, if it has keys. The role "worker" is enough.</summary>
    public string? Key { get; set; }

    /// <summary>A PEM file with the authority that issued the certificates of the other cluster. By default those are accepted that this machine trusts.</summary>
    public string? CertificateAuthority { get; set; }

    /// <summary>The capabilities that the other cluster may use.</summary>
    public string[] Offer { get; set; } = [];

    /// <summary>The name by which the other cluster lists this one among its agents.</summary>
    public string Name { get; set; } = "uplink";

    /// <summary>The tags of this cluster there, which tasks can require.</summary>
    public string[] Tags { get; set; } = [];

    /// <summary>How long the other cluster waits for this one when the connection is interrupted. After that, it gives the tasks to others.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "30.00:00:00")]
    public TimeSpan AwayFor { get; set; } = TimeSpan.FromHours(24);

    /// <summary>The maximum number of tasks that this cluster has from the other one at the same time. The default is the number that its agents can do at once.</summary>
    [Range(1, 1000)]
    public int? MaxConcurrency { get; set; }

    internal void Check()
    {
        if (Url is not { IsAbsoluteUri: true, Scheme: "http" or "https" })
            throw Wrong($"'AgentNet:Uplink:Url' {(Url is null ? "is missing" : $"cannot be '{Url}'")}. Set it to the address of a node of the other cluster, such as https://headquarters.example.com.");
        if (Offer.Length == 0) throw Wrong("'AgentNet:Uplink:Offer' is missing. Name the capabilities that the other cluster may use.");
        if (Offer.FirstOrDefault(name => !Names.IsValid(name) || RegistryView.IsInternal(name)) is { } wrong)
            throw Wrong($"'AgentNet:Uplink:Offer' cannot contain '{wrong}'. Name capabilities as `agentnet agents` lists them.");
        if (!Names.IsValid(Name)) throw Wrong($"'AgentNet:Uplink:Name' cannot be '{Name}'. Use letters, digits, '.', '_' and '-'.");
    }

    private static AgentNetException Wrong(string message) => new("invalid-setting", message);
}
