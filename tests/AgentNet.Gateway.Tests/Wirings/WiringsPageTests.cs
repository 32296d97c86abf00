namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>Keeps docs/reference/wirings.md equal to the matrix.</summary>
public sealed class WiringsPageTests
{
    private const string Rewrite = "AGENTNET_REWRITE=true dotnet test tests/AgentNet.Gateway.Tests --filter WiringsPage";

    [Fact]
    public void The_page_is_current()
    {
        var file = RepositoryRoot.Find("docs/reference/wirings.md");
        if (Environment.GetEnvironmentVariable("AGENTNET_REWRITE") == "true") File.WriteAllText(file, CreatePage());

        File.ReadAllText(file).ReplaceLineEndings("\n").ShouldBe(CreatePage(), $"Rewrite the page with: {Rewrite}");
    }

    [Fact]
    public void Each_refusal_names_its_own_cells_of_the_matrix()
    {
        var listed = Refusal.All.SelectMany(line => line.Wirings.Select(wiring => $"{line.Promise} {wiring}")).ToList();

        listed.ShouldBeUnique();
        listed.Except(WiringTests.Cells.Select(cell => string.Join(' ', cell))).ShouldBeEmpty();
    }

    private static string CreatePage() => $"""
        <!-- Generated from the tests. To rewrite it: {Rewrite} -->
        # Promises and wirings

        An agent can run by itself, as a member of a team, as a tool, or inside your own code. This page calls that
        its **wiring**. Before you rely on a rule, an undo or a budget, look up whether it holds in yours. A test runs
        each promise under each wiring, on one node with `AgentNet:Defaults={WiringNode.Defaults}` and a scripted model:

        * **yes** ({Count("yes")} cells): the promise holds.
        * **refused** ({Count("refused")}): the work is [refused](#refusals) before it has an effect, with an error that
          says what to do.
        * **n/a** ({Count("n/a")}): the promise has no meaning there. A plain message is never retried or replaced,
          an agent that your code runs has no stored session and no options, and only handoffs and tools can pass work
          back. An application that [calls its own agent](../start/existing-agent.md) has no thread on the node, and no
          token or chat that could set limits. It regenerates and edits by sending a new message, whose tools run anew.

        {string.Join("\n\n", Wiring.All.Chunk(9).Select(CreateMatrix))}

        ## Promises

        {Table(["promise", "meaning"], Promise.All.Select(one => Row($"[{one.Name}](../{one.Page})", one.Meaning)))}

        ## Wirings

        A **local** agent is an object inside the added agent. A **keyed** one is
        [an agent of the network](../ai/network-teams.md), whose runs are sub-tasks. Except in `single` and the last two, another agent
        ends the answer after the one that is tested.

        {Table(["wiring", "meaning"], Wiring.All.Select(one => Row(one.Name, one.Meaning)))}

        ## Refusals

        {Table(["promise", "wirings", "code", "the error says"], Refusal.All.Select(
            one => Row(one.Promise, string.Join(", ", one.Wirings), $"`{one.Code}`", one.Remedy)))}

        """.ReplaceLineEndings("\n");

    private static string CreateMatrix(Wiring[] wirings) => Table(
        ["promise", .. wirings.Select(wiring => wiring.Name)],
        Promise.All.Select(promise => Row([promise.Name, .. wirings.Select(wiring => OutcomeOf(promise, wiring))])));

    private static string OutcomeOf(Promise promise, Wiring wiring) =>
        !promise.Applies(wiring) ? "n/a"
        : Refusal.Find(promise.Name, wiring.Name) is not null ? "refused"
        : "yes";

    private static int Count(string outcome) =>
        Promise.All.Sum(promise => Wiring.All.Count(wiring => OutcomeOf(promise, wiring) == outcome));

    private static string Table(string[] header, IEnumerable<string> rows) =>
        string.Join('\n', [Row(header), $"|{string.Concat(header.Select(_ => "---|"))}", .. rows]);

    private static string Row(params string[] cells) => $"| {string.Join(" | ", cells)} |";
}
