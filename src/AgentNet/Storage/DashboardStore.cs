using System.Globalization;
using System.Text;
using LinqToDB;

namespace AgentNet.Storage;

/// <summary>Stores what the dashboards of all nodes share: the keys that protect cookies, and the sign-in links that were used.</summary>
internal sealed class DashboardStore(Database database)
{
    // Releases before 0.2c stored their keys under this owner, which is also a valid task id. Such a task can store any content, but only under
    // a hash or a name with a space. So the rows with the name of a key are genuine, and all others are never read.
    private const string EarlierOwner = "dashboard";
    private const string KeyPrefix = "key-";

    private const string LinkPrefix = "dashboard-link-";

    public IReadOnlyList<string> GetKeys()
    {
        var rows = database.Read(db => db.GetTable<PayloadRow>()
            .Where(row => row.Owner == SystemNames.DashboardOwner || (row.Owner == EarlierOwner && row.Hash.StartsWith(KeyPrefix, StringComparison.Ordinal)))
            .ToList());
        var own = rows.FindAll(row => row.Owner == SystemNames.DashboardOwner);
        var earlier = rows.ExceptBy(own.Select(row => row.Hash), row => row.Hash).ToList();

        // The originals are deleted if a task with that id expires.
        if (earlier.Count > 0) database.Write([.. earlier.Select(row => Insert(SystemNames.DashboardOwner, row.Hash, row.Content))]);
        return [.. own.Concat(earlier).Select(row => Encoding.UTF8.GetString(row.Content))];
    }

    public void AddKey(string name, string key) => database.Write([Insert(SystemNames.DashboardOwner, name, Encoding.UTF8.GetBytes(key))]);

    /// <summary>Marks a sign-in link as used. Returns false if it was used before, on any node.</summary>
    /// <param name="expiry">The time until which the link is valid, in seconds since 1970.</param>
    public bool TryUseLink(string link, long expiry) => database.Write(
    [
        Statement.MustChange($"INSERT INTO settings(name, value) VALUES ({LinkPrefix + link}, {Write(expiry)}) ON CONFLICT DO NOTHING"),
        $"DELETE FROM settings WHERE name LIKE {LinkPrefix + "%"} AND value < {Write(DateTimeOffset.UtcNow.ToUnixTimeSeconds())}",
    ]) > 0;

    private static Statement Insert(string owner, string name, byte[] content) =>
        $"INSERT INTO payloads(owner, hash, content) VALUES ({owner}, {name}, {content}) ON CONFLICT DO NOTHING";

    private static string Write(long seconds) => seconds.ToString(CultureInfo.InvariantCulture);
}
