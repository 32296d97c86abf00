using AgentNet.AI.Exchanges.Streaming;
using AgentNet.Storage;
using Microsoft.Agents.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>docs/internals/turn.md lists what a turn reads and writes. A change that adds to it must change these limits and that page.</summary>
public sealed class TurnCostTests(ConversationNode node) : IClassFixture<ConversationNode>
{
    private const int MaxTries = 100;

    private readonly Database _database = node.Services.GetRequiredService<Database>();

    [Theory]
    [InlineData("support", 0, 7, 17)]
    [InlineData("support", 2, 13, 32)]
    [InlineData("team", 0, 9, 22)]
    public async Task A_turn_stays_within_its_commits_and_statements(string agent, int calls, int maxCommits, int maxStatements)
    {
        // On PostgreSQL, a setting of the planner comes before each entry of the answer.
        if (_database.IsPostgres) maxStatements += (2 * calls) + 1;
        var (commits, statements) = (long.MaxValue, long.MaxValue);

        // The periodic work of the node adds to some turns, so the cheapest one counts.
        for (var tries = 0; tries < MaxTries && (commits > maxCommits || statements > maxStatements); tries++)
        {
            var cost = await MeasureSecondTurnAsync(node.Keyed(agent), calls);
            commits = Math.Min(commits, cost.Commits);
            statements = Math.Min(statements, cost.Statements);
        }

        commits.ShouldBeInRange(1, maxCommits);
        statements.ShouldBeInRange(1, maxStatements);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 0)]
    public async Task Text_that_a_reader_gets_live_does_not_go_to_the_coordinator_at_once(bool isFollowed, int storedParts)
    {
        var (live, number) = (node.Services.GetRequiredService<LiveAnswers>(), long.MaxValue - storedParts);
        if (isFollowed) live.Followed[number] = true;
        using var end = new CancellationTokenSource();
        List<AnswerPart> stored = [];
        var drafts = new DraftPublisher(live, number, writer: 1, part => Task.Run(() => stored.Add(part)), end.Token);

        await drafts.AddAsync(index: 1, member: null, reasoning: "", text: "Hello");
        await drafts.AnnounceAsync(index: 2);
        await end.CancelAsync();

        stored.Count.ShouldBe(storedParts);
    }

    private async Task<(long Commits, long Statements)> MeasureSecondTurnAsync(AIAgent agent, int calls)
    {
        var session = await agent.CreateSessionAsync();
        node.Model.Answer("Hello.");
        await agent.RunAsync("Hello.", session);
        for (var call = 0; call < calls; call++) node.Model.Answer(node.Model.Call("order", $"lamp {call}"));
        node.Model.Answer("Done.");

        var before = _database.Counts.Totals;
        (await agent.RunAsync("Order the lamps.", session)).Text.ShouldBe("Done.");
        var after = _database.Counts.Totals;
        return (after.Writes - before.Writes, after.Statements - before.Statements);
    }
}
