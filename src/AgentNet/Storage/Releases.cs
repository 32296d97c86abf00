using System.Globalization;

namespace AgentNet.Storage;

/// <summary>The releases to which a network can go back, see docs/upgrading.md.</summary>
internal static class Releases
{
    /// <summary>Returns the name of a release, or its commit if only a later build knows it.</summary>
    public static string NameOf(string commit) =>
        Formats.Releases.Where(release => release.Commit == commit).Select(release => release.Name).FirstOrDefault(commit);

    /// <summary>Returns the commit of the earliest release that can read the store, or "" if none can.</summary>
    public static Task<string> FindEarliestAsync(Database database, CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        // They would take the locks of the database's first store.
        if (database.IsPostgres && database.Schema.LockSpace != 0) return "";

        // Another node may have raised the format since this one has opened the store.
        var format = int.Parse((await db.FindSettingAsync("format", cancellationToken))!, CultureInfo.InvariantCulture);
        var isSealed = await db.FindSettingAsync(SealKeyStore.Setting, cancellationToken) is not null;
        return Formats.Releases.Where(release => release.DataFormat >= format && (release.ReadsSealed || !isSealed))
            .Select(release => release.Commit).FirstOrDefault("");
    });
}
