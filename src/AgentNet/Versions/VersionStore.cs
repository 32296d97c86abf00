using AgentNet.Storage;

namespace AgentNet.Versions;

/// <summary>Remembers the agents with which each version of a program has started last, as hashes by their names.</summary>
internal sealed class VersionStore(Database database)
{
    public async Task<Dictionary<string, string>?> FindAgentsAsync(ProgramVersion version) =>
        await database.ReadAsync(db => db.FindSettingAsync(NameOf(version), CancellationToken.None)) is { } stored
            ? JsonSerializer.Deserialize<Dictionary<string, string>>(stored)
            : null;

    public Task SaveAgentsAsync(ProgramVersion version, Dictionary<string, string> agents) =>
        database.WriteAsync([StoredSettings.Save(NameOf(version), JsonSerializer.Serialize(agents))]);

    private static string NameOf(ProgramVersion version) => $"agents of {version}";
}
