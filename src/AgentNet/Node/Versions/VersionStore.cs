using AgentNet.Storage;
using AgentNet.Versions;

namespace AgentNet.Node.Versions;

/// <summary>Remembers the agents with which each version of a program has started last, by their names.</summary>
internal sealed class VersionStore(Database database)
{
    public async Task<Dictionary<string, AgentFingerprint>?> FindAgentsAsync(ProgramVersion version) =>
        await database.ReadAsync(db => db.FindSettingAsync(NameOf(version), CancellationToken.None)) is { } stored
            ? JsonSerializer.Deserialize<Dictionary<string, AgentFingerprint>>(stored)
            : null;

    public Task SaveAgentsAsync(ProgramVersion version, Dictionary<string, AgentFingerprint> agents) =>
        database.WriteAsync([StoredSettings.Save(NameOf(version), JsonSerializer.Serialize(agents))]);

    private static string NameOf(ProgramVersion version) => $"agents of {version}";
}

/// <param name="Hash">Covers the descriptor and the instructions.</param>
/// <param name="Build">Covers the assembly. Null unless the agent's tasks are kept on their version.</param>
internal sealed record AgentFingerprint(string Hash, uint? Build);
