using AgentNet.Sealing;

namespace AgentNet.Storage;

/// <summary>Stores which key encrypts payloads, and the replaced keys, encrypted with later ones.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SealKeyStore(Database database, PayloadSeal seal)
{
    internal const string Setting = "seal-keys";

    /// <summary>Lets the node read and write encrypted payloads.</summary>
    /// <exception cref="AgentNetException">The payloads are encrypted, and the node lacks the key.</exception>
    public void Open()
    {
        database.Seal = seal;
        var isWritten = false;
        while (!isWritten)
        {
            var stored = Find();
            if (seal.Open(stored) is not { } next || next == stored) return;

            // Another node may write it at the same time.
            var write = stored is null
                ? (Statement)$"INSERT INTO settings(name, value) VALUES ({Setting}, {next}) ON CONFLICT DO NOTHING"
                : $"UPDATE settings SET value = {next} WHERE name = {Setting} AND value = {stored}";
            isWritten = database.Write([write]) == 1;
        }
    }

    /// <summary>Returns the name of the key that encrypts payloads, or null if they are not encrypted.</summary>
    /// <exception cref="AgentNetException">The settings lack the key.</exception>
    public string? FindName()
    {
        if (Find() is not { } stored) return null;

        seal.Open(stored);
        return PayloadSeal.CurrentIn(stored);
    }

    private string? Find() => database.Read(db => db.FindSetting(Setting));
}
