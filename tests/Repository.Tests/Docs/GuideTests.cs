namespace AgentNet.Repository.Tests.Docs;

/// <summary>Tests each guide against the program that it shows, which is a sample in src/samples/Guides.</summary>
public sealed class GuideTests
{
    internal static readonly (string Page, string Sample)[] Guides =
    [
        ("README.md", "Refund"),
        ("docs/start/getting-started.md", "FirstAgent"),
        ("docs/agents/agents.md", "Bookshop"),
        ("docs/durable/durable-code.md", "DurableOrder"),
        ("docs/durable/waiting.md", "Signals"),
        ("docs/durable/sagas.md", "Saga"),
        ("docs/durable/testing.md", "TestedOrder"),
        ("docs/durable/approvals.md", "Approvals"),
        ("docs/ai/model-agents.md", "LlmAgent"),
        ("docs/ai/teams.md", "Team"),
        ("docs/ai/chat.md", "Chat"),
        ("docs/ai/updates.md", "Update"),
    ];

    private const string Samples = "src/samples/Guides";

    public static IEnumerable<object[]> Cases => Guides.Select(guide => new object[] { guide.Page, guide.Sample });

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_page_shows_the_whole_program(string page, string sample) =>
        new Page(page).Blocks("csharp").ShouldContain(File.ReadAllText(RepositoryRoot.Find($"{Samples}/{sample}/Program.cs")));

    [TheoryIf(Has.Unix | Has.Curl)]
    [MemberData(nameof(Cases))]
    [Trait("Speed", "Slow")]
    public async Task The_commands_print_what_the_page_shows(string page, string sample)
    {
        var script = new Page(page).Script.ToList();
        script.ShouldContain(entry => entry.Output.Length > 0, "A guide shows the output of its program.");
        var log = new List<string>();

        await using var terminal = new Terminal();
        await using var program = new GuideProgram(terminal.Folder);
        foreach (var (command, output) in script)
        {
            switch (command?.Split(' '))
            {
                case null:
                    break;
                case ["dotnet", "run", "--project", var project, .. var rest]:
                    project.ShouldBe($"{Samples}/{Path.GetFileName(project)}");
                    await program.StartAsync(Path.GetFileName(project), rest.Skip(1));
                    break;
                case ["dotnet", "run", .. var rest]:
                    await program.StartAsync(sample, rest.Skip(1));
                    break;
                case ["kill", "-9", _]:
                    await program.KillAsync();
                    break;
                default:
                    await terminal.TypeExactlyAsync(command!, output, () => program.Log);
                    continue;
            }

            if (output.Length == 0) continue;
            log.AddRange(output);
            await program.ExpectAsync(log);
        }

        // Only when the program has ended is it certain that nothing was done twice.
        await program.KillAsync();
        if (log.Count > 0) await program.ExpectAsync(log, isAll: true);
    }

    [Fact]
    public void Every_sample_is_in_the_solution_and_in_a_guide()
    {
        var solution = File.ReadAllText(RepositoryRoot.Find("AkkaAgentNet.sln"));
        var samples = Directory.GetFiles(RepositoryRoot.Find(Samples), "*.csproj", SearchOption.AllDirectories)
            .Select(project => Path.GetFileNameWithoutExtension(project)).ToList();

        samples.Where(sample => !solution.Contains($@"Guides\{sample}\{sample}.csproj")).ShouldBeEmpty();
        samples.Except(Guides.Select(guide => guide.Sample)).ShouldBeEmpty();
    }

    [Fact]
    public void The_Chinese_README_shows_the_same_program_and_output()
    {
        var (english, chinese) = (new Page("README.md"), new Page("docs/README.zh-CN.md"));

        chinese.Blocks("csharp").ShouldBe(english.Blocks("csharp"));
        LinesOf(chinese).ShouldBe(LinesOf(english));

        static IEnumerable<string?> LinesOf(Page page) => page.Script.SelectMany(entry => entry.Output.Prepend(entry.Command));
    }

    [Theory]
    [InlineData("paid 16", "paid    16", true)]
    [InlineData("paid 16", "paid 32", false)]
    [InlineData("paid 16", "paid 16 twice", false)]
    [InlineData("order-17 ... asleep", "order-17  order  asleep", true)]
    [InlineData("Process 4711 took 12 ms at 2027-01-04 07:00", "Process 12 took 1.5 s at 2031-11-24 19:30", true)]
    public void Only_what_differs_between_runs_is_ignored(string shown, string printed, bool isSame) =>
        ShownLine.Matches(shown, printed).ShouldBe(isSame);
}
