using System.Text.RegularExpressions;
using AgentNet.Common.Compatibility;
using AgentNet.Gateway;
using AgentNet.Storage;

namespace AgentNet.Repository.Tests.Compatibility;

/// <summary>All differences between defaults are in one list, whose released part never changes.</summary>
[Trait("Suite", "Smoke")]
public sealed class ChangeTests
{
    private static readonly List<(string File, string Code)> OtherSource =
    [
        .. from file in Directory.GetFiles(RepositoryRoot.Find("src"), "*.cs", SearchOption.AllDirectories)
           where !Regex.IsMatch(Path.GetRelativePath(RepositoryRoot.Path, file), @"\b(Compatibility|samples|templates)\b")
           select (file, Regex.Replace(File.ReadAllText(file), @"^\s*//.*", "", RegexOptions.Multiline)),
    ];

    [Fact]
    public void The_changes_of_released_defaults_stay_as_they_are()
    {
        var file = Path.Combine(RepositoryRoot.Find("tests/Compatibility"), "defaults.txt");
        var released = Change.All.Where(change => change.IsIn(Formats.Releases.Last().Name)).Select(Describe).Order(StringComparer.Ordinal).ToList();
        if (Environment.GetEnvironmentVariable("AGENTNET_RELEASE") is { Length: > 0 }) File.WriteAllLines(file, released);

        released.ShouldBe(File.ReadAllLines(file), Case.Sensitive, $"Released defaults never change. Add a change to those of {DefaultSettings.Newest}.");

        static string Describe(Change change) => $"{change.Release} {change.Name}"
            + (change.Setting is { } setting ? $" {setting.Key} from '{setting.Before}' to '{setting.After}'" : "")
            + (change.StaysWithTask ? ", stays with its task" : "");
    }

    [Fact]
    public void No_other_code_names_or_compares_releases() => OtherSource
        .Where(source => DefaultSettings.All.Any(release => source.Code.Contains($"\"{release}\""))
            || Regex.IsMatch(source.Code, @"DefaultSettings\.(Includes|Unnamed03)"))
        .Select(source => source.File)
        .ShouldBeEmpty("Add a Change, and ask the options whether they have it.");

    [Fact]
    public void Each_change_belongs_to_known_defaults_and_has_an_effect() => Change.All
        .Where(change => !DefaultSettings.IsKnown(change.Release)
            || (change.Setting is null && !OtherSource.Exists(source => source.Code.Contains($"Change.{change.Name}"))))
        .Select(change => change.Name).ShouldBeEmpty();

    [Fact]
    public void A_setting_has_its_earlier_value_without_its_change()
    {
        foreach (var setting in Change.All.Select(change => change.Setting).OfType<Change.Default>())
        {
            var path = setting.Key.Split(':');
            object? value = path[0] == GatewayOptions.Section ? new GatewayOptions() : new AgentNetOptions();
            foreach (var name in path[1..]) value = value!.GetType().GetProperty(name)!.GetValue(value);

            (value?.ToString()?.ToLowerInvariant()).ShouldBe(setting.Before, setting.Key);
        }
    }

    /// <summary>The options of a task have their own copy of only this section.</summary>
    [Fact]
    public void A_setting_that_stays_with_its_task_is_one_of_tasks() =>
        Change.All.Where(change => change is { StaysWithTask: true, Setting: not null })
            .ShouldAllBe(change => change.Setting!.Key.StartsWith("AgentNet:Tasks:", StringComparison.Ordinal));

    [Fact]
    public void Tests_run_on_the_newest_defaults() => TestDefaults.Newest.ShouldBe(DefaultSettings.All[^1]);
}
