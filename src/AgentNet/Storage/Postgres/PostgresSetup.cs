using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>What the program of a node adds to its connections to PostgreSQL: its own code for data sources, and settings that may change.</summary>
internal sealed class PostgresSetup(IServiceProvider services, IConfiguration configuration, IEnumerable<PostgresSetup.Hook> hooks)
{
    private const string Key = $"{AgentNetOptions.Section}:{nameof(AgentNetOptions.Database)}";

    public bool HasHooks => hooks.Any();

    public void Configure(NpgsqlDataSourceBuilder source)
    {
        foreach (var hook in hooks) hook.Configure(source, services);
    }

    /// <summary>Reads AgentNet:Database again from its source, also if that watches for no changes. Returns null if it cannot be read now.</summary>
    public NpgsqlConnectionStringBuilder? ReadSettings()
    {
        try
        {
            (configuration as IConfigurationRoot)?.Providers.LastOrDefault(provider => provider.TryGet(Key, out _))?.Load();
            return configuration[Key] is { Length: > 0 } address ? PostgresAddress.Parse(address) : null;
        }
        catch (Exception)
        {
            // A file may be half written, or a vault unavailable. The next refusal tries again.
            return null;
        }
    }

    /// <summary>A call of ConfigurePostgres.</summary>
    internal sealed record Hook(Action<NpgsqlDataSourceBuilder, IServiceProvider> Configure);
}
