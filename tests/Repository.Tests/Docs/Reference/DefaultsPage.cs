using AgentNet.Common.Compatibility;

namespace AgentNet.Repository.Tests.Docs.Reference;

/// <summary>Creates the page that lists each <see cref="Change"/>.</summary>
internal static class DefaultsPage
{
    public static Markdown Create()
    {
        var page = new Markdown().Add("# What each release's defaults change").Add(
            """
            The [defaults](../reference/configuration.md#defaults) of a release include those of all releases below it on this page, and `0.2` has none
            of these changes. Where a row names a setting, that setting also makes the change by itself, and your own value wins.

            When a program names other defaults, a change applies either at once, or only to
            [new tasks](../reference/configuration.md#change-the-defaults-of-a-program).
            """);
        foreach (var release in DefaultSettings.All.Skip(1).Reverse())
        {
            var rows = Change.All.Where(change => change.Release == release).Select(ToRow).ToList();
            page.Add($"## {release}").AddTable(["when", "before", "with these defaults", "applies"], rows);
            if (rows.Count == 0) page.Add("These defaults change nothing further.");
        }

        return page;
    }

    private static string[] ToRow(Change change) =>
    [
        $"[{change.When}](../{change.Page})",
        change.Before,
        change.Setting is { } setting ? $"{change.After} (`{setting.Key}={setting.After}`)" : change.After,
        change.StaysWithTask ? "to new tasks" : "at once",
    ];
}
