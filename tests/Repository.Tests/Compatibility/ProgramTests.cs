using AgentNet.Common.Compatibility;
using AgentNet.Storage;

namespace AgentNet.Repository.Tests.Compatibility;

/// <summary>
/// Runs the programs of each release on this build, on a store in which that release has left open work. They must have the outcomes
/// that the release itself had. CONTRIBUTING.md tells how to record those.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class ProgramTests
{
    private const string OpenWork = "OpenWork.cs";

    /// <summary>Each release without defaults, and with its own if it had that setting.</summary>
    public static IEnumerable<object?[]> Programs =>
        from release in Formats.Releases
        from defaults in (string?[])[null, release.Name]
        where defaults is null || DefaultSettings.IsKnown(defaults)
        select new object?[] { release.Commit, defaults };

    [Theory]
    [MemberData(nameof(Programs))]
    public async Task A_program_has_the_outcomes_of_its_release(string release, string? defaults)
    {
        if (Environment.GetEnvironmentVariable("AGENTNET_RECORD") is { } builds) await RecordAsync(release, defaults, builds);
        using var program = Upgrade(release, defaults);

        (await FinishAsync(program, release, defaults))
            .ShouldBe(ReadOutcomes(release, defaults), Case.Sensitive, "Restore the behaviour, or make it a Change.");
    }

    [Theory]
    [InlineData("6e5884f5", "0.2")]
    [InlineData("6c5fbb7e", DefaultSettings.Unnamed03)]
    public async Task The_line_that_the_warning_names_keeps_the_behaviour_on_a_new_store(string release, string defaults)
    {
        using var program = new ReleasedProgram(release, ReleasedProgram.ThisBuild);

        (await program.RunAsync($"{release}/Program.cs", defaults)).ShouldBe(ReadOutcomes(release, null, "yes", "no"));
    }

    [Theory]
    [InlineData("6e5884f5", null, false, TestDefaults.Newest)]
    [InlineData("6c5fbb7e", null, false, TestDefaults.Newest)]
    [InlineData("6c5fbb7e", null, false, TestDefaults.Oldest)]
    [InlineData("17e933bf", null, true, TestDefaults.Newest)]
    [InlineData("17e933bf", "0.4", true, TestDefaults.Oldest)]
    public async Task Open_work_ends_as_in_its_release_when_the_program_names_other_defaults(
        string release, string? defaults, bool upgradesFirst, string other)
    {
        using var program = Upgrade(release, defaults);
        if (upgradesFirst) await program.RunAsync(OpenWork, defaults, "idle");

        var outcomes = await program.RunAsync(OpenWork, other, "finish");

        outcomes.Where(line => KindOf(line) == "open").ShouldBe(ReadOutcomes(release, defaults, "open"));
    }

    [Theory]
    [InlineData("0.4", null, "0.4")]
    [InlineData(null, TestDefaults.Newest, TestDefaults.Newest)]
    public async Task After_a_first_start_with_wrong_defaults_a_task_is_held_and_repeats_nothing(string? before, string? first, string second)
    {
        using var program = Upgrade("17e933bf", before);
        if (first != second) await program.RunAsync(OpenWork, first, "idle");

        (await program.RunAsync(OpenWork, second, "finish")).ShouldContain("open: offer ends with 'held', and has .");
        program.Log.ShouldContain("But first check the defaults");
    }

    private static string FileOf(string release, string? defaults, string extension) =>
        Path.Combine(RepositoryRoot.Find($"tests/Compatibility/{release}"), $"{(defaults is null ? "unnamed" : "named")}.{extension}");

    private static string KindOf(string outcome) => outcome.Split(':')[0];

    private static IEnumerable<string> ReadOutcomes(string release, string? defaults, params string[] kinds) =>
        File.ReadAllLines(FileOf(release, defaults, "txt")).Where(line => kinds is [] || kinds.Contains(KindOf(line)));

    private static ReleasedProgram Upgrade(string release, string? defaults)
    {
        var program = new ReleasedProgram(release, ReleasedProgram.ThisBuild);
        program.LoadStore(FileOf(release, defaults, "db.gz"));
        return program;
    }

    private static async Task<List<string>> FinishAsync(ReleasedProgram program, string release, string? defaults) =>
        [.. await program.RunAsync(OpenWork, defaults, "finish"), .. await program.RunAsync($"{release}/Program.cs", defaults)];

    private static async Task RecordAsync(string release, string? defaults, string builds)
    {
        if (!Directory.Exists(Path.Combine(builds, release))) return;

        using var program = new ReleasedProgram(release, Path.Combine(builds, release, "AgentNet.Cli.deps.json"));
        await program.RunAsync(OpenWork, defaults, "begin");
        program.SaveStore(FileOf(release, defaults, "db.gz"));
        await File.WriteAllLinesAsync(FileOf(release, defaults, "txt"), await FinishAsync(program, release, defaults));
    }
}
