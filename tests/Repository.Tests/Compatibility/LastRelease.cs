namespace AgentNet.Repository.Tests.Compatibility;

/// <summary>
/// The files of each release in tests/Compatibility: one line for each thing that programs may use. "SUBJECT requires X" is what the subject demands of its caller.
/// CONTRIBUTING.md tells how to add a release.
/// </summary>
internal static class LastRelease
{
    private const string Requires = " requires ";

    /// <summary>Returns what would break a program that was written for the last release. New lines are fine, unless they demand more of it.</summary>
    public static IEnumerable<string> FindBroken(IReadOnlyCollection<string> released, IReadOnlyCollection<string> today)
    {
        var gone = released.Except(today).Where(line => !line.Contains(Requires)).Select(line => $"gone: {line}");
        var stricter = today.Except(released).Where(line => line.Contains(Requires) && released.Contains(line.Split(Requires)[0])).Select(line => $"stricter: {line}");
        return gone.Concat(stricter);
    }

    public static void ShouldBeKept(string file, IEnumerable<string> today)
    {
        var folder = Path.Combine(RepositoryRoot.Path, "tests", "Compatibility");
        var lines = today.Distinct().Order(StringComparer.Ordinal).ToList();
        if (Environment.GetEnvironmentVariable("AGENTNET_RELEASE") is { Length: > 0 } name)
            File.WriteAllLines(Path.Combine(Directory.CreateDirectory(Path.Combine(folder, name)).FullName, file), lines);

        var releases = Directory.GetDirectories(folder);
        releases.ShouldNotBeEmpty();
        releases.SelectMany(release => FindBroken(File.ReadAllLines(Path.Combine(release, file)), lines).Select(broken => $"{Path.GetFileName(release)}: {broken}"))
            .ShouldBeEmpty($"Programs written for a release use this ({file} in tests/Compatibility). Keep it beside what replaces it.");
    }
}
