using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using AgentNet.Cli;
using AgentNet.ReadyAgents.Tests.Models;

namespace AgentNet.Repository.Tests.Docs;

/// <summary>Tests that the commands in the documentation work, and print what the page shows.</summary>
public sealed partial class DocsTests
{
    /// <summary>The commands of these pages are only parsed. GuideTests types those of guides, and this class all others, also if the page is new.</summary>
    private static readonly string[] NotTyped =
    [
        // These need the agents of a sample or of the template.
        "docs/start/support-desk.md", "docs/ai/network-teams.md", "src/samples/FederatedLearning/README.md",
        "src/AgentNet.Templates/README.md", "src/AgentNet.Templates/templates/agentnet/README.md",

        // These set up other nodes, versions, keys or tenants.
        "docs/deploy/production.md", "docs/deploy/replicated.md", "docs/deploy/standby.md", "docs/deploy/versions.md", "docs/secure/sealed-values.md",
        "docs/secure/tenants.md", "docs/deploy/moving.md", "docs/deploy/check.md",

        // .ci/containers/compose types these on a container engine, and tests/Kubernetes on a kubelet.
        "docs/deploy/hosting.md", "k8s/README.md",

        // This needs a provider. ModelsCommandTests tries its settings.
        "docs/ai/providers.md",

        // These need a certain task or question.
        "docs/ai/replay.md", "docs/ai/steps.md", "docs/deploy/dashboard.md", "docs/durable/questions.md",

        // These repeat the README and the help.
        "docs/README.zh-CN.md", "docs/reference/commands.md", "docs/reference/errors.md", "docs/reference/settings.md", "src/samples/documents/README.md",
    ];

    // These commands run until they are stopped, break what the others need, or need a failed task, a standby or the team of the README.
    // Each has its own tests.
    private static readonly string[] Apart =
    [
        "agentnet node", "agentnet dev --join", "agentnet logs n1 --follow", "agentnet mcp", "agentnet kill", "agentnet restore",
        "agentnet audit verify --head", "agentnet connect learn", "agentnet connect --url", "agentnet clients block", "agentnet clients unblock",
        "agentnet retry ID", "agentnet standby", "agentnet dashboard", "agentnet chat support", "agentnet check", "agentnet move", "agentnet retry --again",
        "agentnet models try", "agentnet migrate",
    ];

    /// <summary>One network serves all pages, with the options of every `agentnet dev` that they show. The last page kills a node.</summary>
    [FactIf(Has.Unix | Has.Python | Has.Curl)]
    [Trait("Speed", "Slow")]
    public async Task Commands_in_the_documentation_work()
    {
        // The answers of the writer and the critic of the first page, in order. The last one is repeated.
        await using var model = new ModelServer();
        model.Answer(
            ModelServer.Call("critic", new { input = "Come to our party." }),
            ModelServer.Say("It has no date."),
            ModelServer.Say("Come to our street party on Sunday!"),
            ModelServer.Call("ask-person", new { text = "When is it?" }),
            ModelServer.Say("Come on the 3rd of May!"));
        const string first = "docs/ai/model-agents.md", last = "docs/start/cluster.md";
        var pages = Page.Paths.Except([first, last, .. NotTyped, .. GuideTests.Guides.Select(guide => guide.Page)])
            .Append(last).Select(path => new Page(path)).Prepend(new Page(first, "Agents from settings")).ToList();
        var typed = pages.SelectMany(page => page.Commands).Select(shown => shown.Command).ToHashSet();
        var named = pages.SelectMany(page => page.NamedCommands).Distinct().Except(typed).Where(command => !Apart.Any(command.StartsWith)).ToList();

        await using var terminal = new Terminal($"Models:default:Endpoint={model.Url}", "Models:default:Name=small");
        await terminal.StartAsync(typed.Concat(named));
        foreach (var (command, output) in pages[..^1].SelectMany(page => page.Commands)) await terminal.TypeAsync(command, output);

        // A named command is typed only once, so the pool that one page pauses may have been resumed before.
        foreach (var command in named.Append("agentnet agents resume NAME")) await terminal.TypeAsync(command, []);
        foreach (var (command, output) in pages[^1].Commands) await terminal.TypeAsync(command, output);
    }

    [Fact]
    public void The_pages_that_are_not_typed_exist() => NotTyped.ShouldBeSubsetOf(Page.Paths);

    [Fact]
    public void The_Chinese_page_shows_the_same_commands() =>
        new Page("docs/README.zh-CN.md").Commands.Select(shown => shown.Command.Trim()).Except(new Page("README.md").Commands.Select(shown => shown.Command.Trim())).ShouldBeEmpty();

    /// <summary>Looks for commands in pages, messages, help and alerts.</summary>
    [Fact]
    public void Every_command_that_is_named_anywhere_exists()
    {
        var files = new[] { "README.md", ".github", "docs", "k8s", "src" }.Select(name => Path.Combine(RepositoryRoot.Path, name))
            .SelectMany(path => File.Exists(path) ? [path] : Directory.GetFiles(path, "*", SearchOption.AllDirectories))
            .Where(file => Path.GetExtension(file) is ".md" or ".cs" or ".razor" or ".yaml");
        var wrong = files.SelectMany(file => Mention().Matches(File.ReadAllText(file))
            .Select(found => found.Groups[1].Value).Where(command => !IsKnown(command)).Select(command => $"{Path.GetRelativePath(RepositoryRoot.Path, file)}: {command}"));

        wrong.ShouldBeEmpty();
    }

    /// <summary>Arguments may be missing where a command is only named. What follows "--" is another program.</summary>
    private static bool IsKnown(string command)
    {
        var typed = CommandLine.Root.Parse(CommandLineParser.SplitCommandLine(command).ToList());
        return typed.UnmatchedTokens.Count == 0 && typed.CommandResult != typed.RootCommandResult
            && typed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)
                .All(token => !token.Value.StartsWith("--", StringComparison.Ordinal) || token.Type == TokenType.Option);
    }

    // A command ends where code ends in Markdown, C# or HTML.
    [GeneratedRegex("""
        (?<=[`">]|: |^)agentnet ([a-z]((?!  +#)[^`"<{\\\n])*)
        """, RegexOptions.Multiline)]
    private static partial Regex Mention();
}
