namespace AgentNet.Repository.Tests.Docs.Reference;

/// <summary>Keeps the generated pages equal to what the code says.</summary>
public sealed class ReferenceTests
{
    private const string Rewrite = "AGENTNET_REWRITE=true dotnet test tests/Repository.Tests --filter ReferenceTests";

    [Fact]
    public void The_settings_are_current() => Check("reference/settings.md", SettingsPage.Create());

    [Fact]
    public void The_error_codes_are_current() => Check("reference/errors.md", ErrorsPage.Create());

    [Fact]
    public void The_commands_are_current() => Check("reference/commands.md", CommandsPage.Create());

    [Fact]
    public void The_defaults_are_current() => Check("releases/defaults.md", DefaultsPage.Create());

    private static void Check(string name, Markdown page)
    {
        var file = Path.Combine(RepositoryRoot.Path, "docs", name);
        var text = $"<!-- Generated from the code. To rewrite it: {Rewrite} -->\n{page}";
        if (Environment.GetEnvironmentVariable("AGENTNET_REWRITE") == "true") File.WriteAllText(file, text);

        var stored = File.ReadAllText(file).ReplaceLineEndings("\n");
        if (stored == text) return;

        var (lines, storedLines) = (text.Split('\n'), stored.Split('\n'));
        var changes = lines.Except(storedLines).Select(line => $"+ {line}").Concat(storedLines.Except(lines).Select(line => $"- {line}"));
        Assert.Fail($"docs/{name} differs from the code. Rewrite it with: {Rewrite}\n{string.Join('\n', changes.Take(10))}");
    }
}
