using Microsoft.Extensions.Configuration;

namespace AgentNet.Client;

/// <summary>Reads the section "AgentNet:Client" and connection strings. Unknown settings and invalid values are errors, so that none is silently ignored.</summary>
internal static class ClientSettings
{
    private static readonly string[] Known =
    [
        nameof(AgentNetHttpClientOptions.Nodes), nameof(AgentNetHttpClientOptions.ApiKey), nameof(AgentNetHttpClientOptions.Certificate),
        nameof(AgentNetHttpClientOptions.CertificateAuthority), nameof(AgentNetHttpClientOptions.RetryFor),
    ];

    /// <param name="connectionName">The name of a connection string or of a service in .NET's service discovery, which has the addresses of the nodes.</param>
    public static AgentNetHttpClientOptions Read(IConfiguration configuration, string? connectionName = null)
    {
        var section = configuration.GetSection(AgentNetHttpClientOptions.Section);
        if (section.GetChildren().FirstOrDefault(setting => !Known.Contains(setting.Key, StringComparer.OrdinalIgnoreCase)) is { } unknown)
            throw Wrong($"There is no setting '{unknown.Path}'. The settings are {string.Join(", ", Known)}.");

        var options = new AgentNetHttpClientOptions
        {
            ApiKey = section[nameof(AgentNetHttpClientOptions.ApiKey)],
            Certificate = section[nameof(AgentNetHttpClientOptions.Certificate)],
            CertificateAuthority = section[nameof(AgentNetHttpClientOptions.CertificateAuthority)],
        };
        if (section[nameof(options.RetryFor)] is { } text)
            options.RetryFor = Duration.TryParse(text, out var duration) ? duration : throw Wrong($"'{section.Path}:{nameof(options.RetryFor)}' cannot be '{text}'. {Duration.Advice}");

        if (connectionName is null) AddNodes(options, ValuesOf(section.GetSection(nameof(options.Nodes))));
        else AddConnection(options, configuration, connectionName);
        return options;
    }

    public static Uri ParseNode(string address) => Uri.TryCreate(address, UriKind.Absolute, out var node) && node.Scheme is "http" or "https"
        ? node
        : throw Wrong($"'{address}' is not the address of a node. Write it like http://localhost:8080.");

    private static void AddConnection(AgentNetHttpClientOptions options, IConfiguration configuration, string name)
    {
        if (configuration[$"ConnectionStrings:{name}"] is { Length: > 0 } connection)
        {
            foreach (var part in connection.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            {
                if (part.StartsWith("Key=", StringComparison.OrdinalIgnoreCase)) options.ApiKey = part[4..];
                else AddNodes(options, [part.StartsWith("Endpoint=", StringComparison.OrdinalIgnoreCase) ? part[9..] : part]);
            }

            return;
        }

        var service = configuration.GetSection($"services:{name}");
        AddNodes(options, ValuesOf(service.GetSection(service.GetSection("https").Exists() ? "https" : "http")));
        if (options.Nodes.Count == 0) throw Wrong($"There is no connection string '{name}'. Set ConnectionStrings:{name} to the address of a node, such as http://localhost:8080.");
    }

    private static void AddNodes(AgentNetHttpClientOptions options, IEnumerable<string> addresses)
    {
        foreach (var address in addresses.SelectMany(list => list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))) options.Nodes.Add(ParseNode(address));
    }

    /// <summary>Returns the values of a list, which may also be set as a single value.</summary>
    private static IEnumerable<string> ValuesOf(IConfigurationSection list) => list.GetChildren().Select(item => item.Value).Append(list.Value).OfType<string>();

    private static AgentNetHttpException Wrong(string message) => new("invalid-setting", message);
}
