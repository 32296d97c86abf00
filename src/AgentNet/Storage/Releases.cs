using System.Globalization;

namespace AgentNet.Storage;

/// <summary>The releases that can join a network, and to which it can go back, see docs/upgrading.md.</summary>
internal static class Releases
{
    /// <summary>Returns the name of a release, or its commit if only a later build knows it.</summary>
    public static string NameOf(string commit) =>
        Formats.Releases.Where(release => release.Commit == commit).Select(release => release.Name).FirstOrDefault(commit);

    /// <param name="node">A node below <see cref="Formats.Oldest"/>, as the subject of a sentence.</param>
    public static string ExplainTooOld(string node)
    {
        var supported = Formats.Releases.Where(release => release.DataFormat >= Formats.Oldest).Select(release => release.Name).ToList();
        return $"{node} runs a release before {supported[0]}, which cannot run beside this one. Update all nodes to "
            + $"{string.Join(" or ", supported)} first, or stop all of them for the update. See docs/upgrading.md. (release-too-old)";
    }

    /// <summary>Returns the commit of the earliest release that can read the store, or "" if none can.</summary>
    public static Task<string> FindEarliestAsync(Database database, CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        // Another node may have raised the format since this one has opened the store.
        var format = int.Parse((await db.FindSettingAsync("format", cancellationToken))!, CultureInfo.InvariantCulture);
        return Formats.Releases.Where(release => release.DataFormat >= format).Select(release => release.Commit).FirstOrDefault("");
    });
}
