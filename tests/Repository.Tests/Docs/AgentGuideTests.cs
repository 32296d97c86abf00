namespace AgentNet.Repository.Tests.Docs;

/// <summary>Tests docs/agents/agents.md against the sample whose code it shows.</summary>
public sealed class AgentGuideTests
{
    private readonly Page _guide = new("docs/agents/agents.md");

    [Fact]
    public void The_code_is_that_of_the_sample()
    {
        var files = Directory.GetFiles(Path.Combine(RepositoryRoot.Path, "src/samples/Bookshop"), "*.cs")
            .Select(File.ReadAllText).Select(Page.Unindent).ToList();
        var blocks = _guide.Blocks("csharp").Select(Page.Unindent).ToList();

        blocks.ShouldNotBeEmpty();
        blocks.Where(block => !files.Exists(file => file.Contains(block, StringComparison.Ordinal))).ShouldBeEmpty();
    }

    [FactIf(Has.Unix)]
    [Trait("Speed", "Slow")]
    public async Task The_commands_print_what_the_page_shows()
    {
        var commands = _guide.Commands.ToList();
        await using var terminal = new Terminal();

        // The first command starts the sample. The terminal looks for nodes in the folder in which it starts programs.
        await terminal.TypeAsync($"{commands[0].Command} -- --AgentNet:DataFolder=.", []);
        foreach (var (command, output) in commands.Skip(1)) await terminal.TypeAsync(command, output);
    }
}
