using AgentNet.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>docs/internals/turn.md lists what a turn reads and writes. A change that adds to it must change these limits and that page.</summary>
public sealed class TurnCostTests(ConversationNode node) : IClassFixture<ConversationNode>
{
    private const int MaxTries = 100;

    private readonly Database _database = node.Services.GetRequiredService<Database>();

    [Theory]
    [InlineData(0, 7, 17)]
    [InlineData(2, 13, 30)]
    public async Task A_turn_stays_within_its_commits_and_statements(int calls, int maxCommits, int maxStatements)
    {
        // On PostgreSQL, a setting of the planner comes before each entry of the answer.
        if (_database.IsPostgres) maxStatements += (2 * calls) + 1;
        var (commits, statements) = (long.MaxValue, long.MaxValue);

        // The periodic work of the node adds to some turns, so the cheapest one counts.
        for (var tries = 0; tries < MaxTries && (commits > maxCommits || statements > maxStatements); tries++)
        {
            var cost = await MeasureSecondTurnAsync(calls);
            commits = Math.Min(commits, cost.Commits);
            statements = Math.Min(statements, cost.Statements);
        }

        commits.ShouldBeInRange(1, maxCommits);
        statements.ShouldBeInRange(1, maxStatements);
    }

    private async Task<(long Commits, long Statements)> MeasureSecondTurnAsync(int calls)
    {
        var agent = node.Keyed("support");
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
