using System.Security.Cryptography;
using System.Text;
using AgentNet.Tenants;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Tests.Profiles;

/// <summary>Applies the chosen profiles to the nodes and stores of tests. Without a profile, it changes nothing.</summary>
internal static class TestProfile
{
    public static readonly string[] Tenants = ["first", "second"];

    private const string Variable = "AGENTNET_PROFILE";

    private static readonly string SealKey = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    private static readonly Dictionary<string, string> TightSettings = new()
    {
        ["AgentNet:Tasks:Retention"] = "10s",
        ["AgentNet:Tasks:EventsPerSnapshot"] = "20",
        ["AgentNet:Tasks:MaxOpen"] = "500",
        ["AgentNet:Tasks:MaxSleeping"] = "500",
        ["AgentNet:Tasks:MaxAttemptsPerNode"] = "20",
        ["AgentNet:Tasks:MaxDepth"] = "8",
        ["AgentNet:Signals:MaxKept"] = "100",
        [$"AgentNet:Tenants:{Tenants[0]}:MaxRunning"] = "10",
        [$"AgentNet:Tenants:{Tenants[0]}:MaxOpen"] = "50",
        [$"AgentNet:Tenants:{Tenants[1]}:MaxRunning"] = "10",
        [$"AgentNet:Tenants:{Tenants[1]}:MaxOpen"] = "50",
    };

    public static Profile Chosen { get; } = Read(Environment.GetEnvironmentVariable(Variable));

    public static bool Has(Profile profiles) => (Chosen & profiles) != 0;

    /// <summary>Returns a name that a client chooses. For a tenant, it contains the characters that have a meaning in ids and paths.</summary>
    public static string Name(string name) => Has(Profile.Tenant) ? $"other~{name}@a/b" : name;

    /// <summary>Does the same as <see cref="Name"/> for the name in a conversation such as "writer@alice". Other agents stay as they are.</summary>
    public static string Agent(string id) => id.Split('@', 2) is [var agent, var name] ? $"{agent}@{Name(name)}" : id;

    /// <summary>Returns an id or key as the store has it, with the test's tenant.</summary>
    public static string Stored(string id) => TenantId.Add(Tenant.Current.Name, id);

    /// <summary>Returns the options of a test that uses a store without a node.</summary>
    public static AgentNetOptions StoreOptions(string folder) => Has(Profile.Postgres)
        ? new() { DataFolder = folder, Database = PostgresServer, DatabaseSchema = SchemaOf(folder) }
        : new() { DataFolder = folder };

    /// <summary>Adds the settings that the test has not set itself. Call it after those, and before AddAgentNet.</summary>
    public static void UseProfile(this IHostApplicationBuilder builder)
    {
        var settings = builder.Configuration;
        var folder = settings["AgentNet:DataFolder"]!;
        if (Has(Profile.Tight))
        {
            foreach (var (key, value) in TightSettings) settings[key] ??= value;
        }

        // A node that joins by an address uses the store of that network.
        if (settings["AgentNet:Join"] is null && settings["AgentNet:Database"] is null)
        {
            if (Has(Profile.Postgres))
            {
                var server = Has(Profile.Managed) ? ManagedDatabase.Prepare(StoreOptions(folder)) : PostgresServer;
                settings.AddInMemoryCollection([new("AgentNet:Database", server), new("AgentNet:DatabaseSchema", SchemaOf(folder))]);
            }

            if (Has(Profile.Replicated)) ReplicaSet.Of(folder).Add(builder);
        }

        if (Has(Profile.Sealed) && !settings.GetSection("AgentNet:Seal").Exists())
        {
            settings["AgentNet:Seal:Keys:0"] = SealKey;
            builder.Services.AddHostedService<PlainTextSearch>();
        }
    }

    // Hundreds of stores use the server one after the other, each with a pool of its own.
    private static string PostgresServer => Environment.GetEnvironmentVariable("PGHOST") is { } host
        ? $"Host={host};Port={Environment.GetEnvironmentVariable("PGPORT") ?? "5432"};Connection Idle Lifetime=2;Connection Pruning Interval=1"
        : throw new InvalidOperationException("The profile 'postgres' needs a server. Set PGHOST, PGPORT, PGUSER and PGPASSWORD, or run the tests in pg_virtualenv.");

    private static string SchemaOf(string folder) =>
        $"test_{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Path.GetFullPath(folder))))[..16]}";

    private static Profile Read(string? names)
    {
        if (string.IsNullOrEmpty(names)) return Profile.None;
        if (!Enum.TryParse<Profile>(names, ignoreCase: true, out var chosen) || chosen.HasFlag(Profile.Postgres | Profile.Replicated))
            throw new InvalidOperationException(
                $"{Variable} cannot be '{names}'. List any of tenant, sealed, tight and oldest, and postgres with or without managed, or replicated, with commas.");
        return chosen.HasFlag(Profile.Tenant) ? chosen | Profile.SecondTenant : chosen;
    }
}
