using AgentNet.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>Each query or commit is a round trip to PostgreSQL. docs/internals/turn.md lists them.</summary>
[Collection(nameof(ChatApplication))]
public sealed class ChatCostTests(ChatApplication app)
{
    private const int MaxTries = 100;

    private readonly Database _database = app.Services.GetRequiredService<Database>();

    [Theory]
    [NotUnder(Profile.Oldest, "With earlier defaults, the recovery of an agent takes several queries.")]
    [InlineData(true, 5, 9)]
    [InlineData(false, 6, 7)]
    public async Task A_message_stays_within_its_queries_and_commits(bool isNewThread, int maxQueries, int maxCommits)
    {
        var (queries, commits) = (long.MaxValue, long.MaxValue);

        // The periodic work of the node adds to some messages, so the cheapest one counts.
        for (var tries = 0; tries < MaxTries && (queries > maxQueries || commits > maxCommits); tries++)
        {
            var page = app.Open();
            if (!isNewThread) await page.SayAsync("Hello", id: "first");
            var before = _database.Counts.Totals;
            (await page.SayAsync("Hello")).Text.ShouldEndWith("Hello");
            queries = Math.Min(queries, _database.Counts.Totals.Queries - before.Queries);
            commits = Math.Min(commits, _database.Counts.Totals.Writes - before.Writes);
        }

        queries.ShouldBeInRange(1, maxQueries);
        commits.ShouldBeInRange(1, maxCommits);
    }
}
