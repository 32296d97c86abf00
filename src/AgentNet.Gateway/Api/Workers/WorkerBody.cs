using System.Text;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Outbound.Connections;
using AgentNet.Workers;

namespace AgentNet.Gateway.Workers;

/// <summary>The registration of a worker or service. The defaults are version 1.0.0, no tags, and one task at a time.</summary>
/// <param name="Endpoint">The address of a service that does not fetch its tasks. They are sent there, each to the path of its capability.</param>
/// <param name="Health">The address that the network checks: a path below the endpoint or a whole address, which must answer with a status of 200, or tcp://HOST:PORT, which must accept connections.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WorkerBody(
    string Id, IReadOnlyList<CapabilityResource> Capabilities, string? Version = null, IReadOnlyList<string>? Tags = null, int? MaxConcurrency = null,
    Uri? Endpoint = null, string? Health = null)
{
    /// <summary>The share of tasks compared to other agents, for strategies that use weights. The default is 1.</summary>
    public int? Weight { get; init; }

    /// <summary>The kind of agent. The default is service with an endpoint, and worker without one.</summary>
    public AgentKind? Kind { get; init; }

    /// <summary>The software that the worker was built with, such as langgraph. The default is worker.</summary>
    public string? Type { get; init; }

    /// <summary>Names and values that clients can search by, such as {"region":"eu"}.</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    /// <summary>How long the worker may be away, such as 24h. Until then its tasks stay with it. The default is 20 s.</summary>
    public string? AwayFor { get; init; }

    /// <summary>The time between two health checks. If left out, this and the next two are as AgentNet:Health says.</summary>
    public long? HealthIntervalMs { get; init; }

    /// <summary>A health check that takes longer has failed.</summary>
    public long? HealthTimeoutMs { get; init; }

    /// <summary>The number of failed health checks in a row after which the worker gets no tasks until a check succeeds.</summary>
    public int? HealthMaxFailures { get; init; }

    public AgentDescriptor ToDescriptor()
    {
        var descriptor = Describe();
        if (Weight is { } weight) descriptor.Weight = weight;
        if (Kind is { } kind) descriptor.Kind = kind;
        if (AwayFor is not null) descriptor.AwayFor = ReadAbsence(AwayFor);
        foreach (var (name, value) in (Metadata ?? new Dictionary<string, string>()).OrderBy(entry => entry.Key, StringComparer.Ordinal)) descriptor.Metadata.Add(name, value ?? "");
        if (Endpoint is not null) descriptor.Endpoint = Show(AddressOf(""));
        if (ToHealthCheck() is { } check) descriptor.Health = Show(check.Address);
        return descriptor;
    }

    /// <summary>A service without a health address is checked at its endpoint. Returns null for a worker that is not checked.</summary>
    public WorkerHealthCheck? ToHealthCheck()
    {
        if (Endpoint is null && (Health, HealthIntervalMs, HealthTimeoutMs, HealthMaxFailures) == default) return null;

        var address = Endpoint is not null ? AddressOf(Health)
            : Uri.TryCreate(Health, UriKind.Absolute, out var whole) && !whole.IsFile ? whole
            : throw new AgentNetException("invalid-request", $"'{Health}' is not a health address. A worker without an endpoint needs a whole one, such as http://example.com/health.");
        return new(address, HealthIntervalMs, HealthTimeoutMs, HealthMaxFailures);
    }

    /// <summary>Leaves out the password that an address may contain, since everybody who may list agents sees the rest.</summary>
    private static string Show(Uri address) => address.GetComponents(UriComponents.HttpRequestUrl, UriFormat.UriEscaped).TrimEnd('/');

    private long ReadAbsence(string time) =>
        Endpoint is not null ? throw new AgentNetException("invalid-request", $"{Id} has an endpoint, so it does not fetch its tasks. Leave out 'awayFor', which is for workers that do.")
        : Duration.TryParse(time, out var away) && away >= TimeSpan.Zero ? (long)away.TotalMilliseconds
        : throw new AgentNetException("invalid-request", $"'awayFor' is '{time}'. {Duration.Advice}");

    private AgentDescriptor Describe() => new()
    {
        Type = Type ?? "worker",
        Version = Version ?? "1.0.0",
        Tags = { Tags ?? [] },
        MaxConcurrency = MaxConcurrency ?? 1,
        Capabilities =
        {
            from capability in Capabilities
            select new Capability
            {
                Name = capability.Name ?? "",
                Description = capability.Description ?? "",
                InputSchema = TextOf(capability.InputSchema),
                OutputSchema = TextOf(capability.OutputSchema),
                Needs = { capability.Needs ?? [] },
                IsUntrusted = capability.Untrusted == true,
            },
        },
    };

    internal static string? PathOf(CapabilityResource capability) => capability.Path ?? capability.Name;

    internal Uri AddressOf(string? path) =>
        Endpoint is { IsAbsoluteUri: true } && Uri.TryCreate(new Uri($"{Endpoint.AbsoluteUri.TrimEnd('/')}/"), path?.TrimStart('/') ?? "", out var address)
            ? address
            : throw new AgentNetException("invalid-request", $"'{path}' at '{Endpoint}' is not an address. Write the endpoint like http://example.com:9000, and a path like /forecast.");

    private static string TextOf(RawJson? schema)
    {
        var text = schema is null ? "" : Encoding.UTF8.GetString(schema.Utf8.Span);
        return text != "" && ForeignSchema.IsEndless(text)
            ? throw new AgentNetException("invalid-request", "A schema refers to itself endlessly. Move the reference below 'properties' or 'items'.")
            : text;
    }
}
