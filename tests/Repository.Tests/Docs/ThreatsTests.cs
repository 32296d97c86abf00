using System.Text.RegularExpressions;

namespace AgentNet.Repository.Tests.Docs;

public sealed partial class ThreatsTests
{
    [Fact]
    public void The_tests_that_the_threat_model_names_exist()
    {
        // A class can have several files, such as ModelAgentTests.Only.cs.
        var classes = Directory.GetFiles(Path.Combine(RepositoryRoot.Path, "tests"), "*Tests*.cs", SearchOption.AllDirectories)
            .ToLookup(file => Path.GetFileName(file).Split('.')[0], File.ReadAllText);
        var named = Test().Matches(File.ReadAllText(Path.Combine(RepositoryRoot.Path, "docs/secure/threats.md")));

        named.Count.ShouldBeGreaterThan(40);
        named.Where(test => !classes[test.Groups["class"].Value].Any(text => text.Contains($"{test.Groups["method"]}", StringComparison.Ordinal))).ShouldBeEmpty();
    }

    // A class alone stands for all of its tests.
    [GeneratedRegex(@"`(?<class>\w+Tests)(\.(?<method>\w+))?`")]
    private static partial Regex Test();
}
