using System.Buffers.Binary;
using System.Collections.Concurrent;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Costs;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>
/// Cuts the write-ahead log of SQLite after each commit of a turn, and starts a node on the rest. That is what a crash of
/// the agent and the coordinator leaves.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class TurnCrashTests
{
    private const int LogHeaderBytes = 32;
    private const int FrameHeaderBytes = 24;

    [Fact]
    public async Task A_crash_after_any_commit_loses_no_call_and_no_cost()
    {
        var (store, log, begun) = await RecordTurnAsync();
        var accepted = begun.Single(one => one.Work == "accepted").LogLength;
        var cuts = FindCommits(log).Where(end => end >= accepted).ToList();
        cuts.Count.ShouldBeGreaterThan(8);

        foreach (var cut in cuts)
        {
            var shop = new ShopNode();
            try
            {
                await File.WriteAllBytesAsync(shop.Store, store);
                await File.WriteAllBytesAsync(shop.Log, log[..cut]);
                await shop.InitializeAsync();
                await CheckAsync(shop, [.. begun.Where(one => one.LogLength <= cut).Select(one => one.Work)]);
            }
            finally
            {
                await shop.DisposeAsync();
            }
        }
    }

    /// <param name="before">All work that may have begun before the crash.</param>
    private static async Task CheckAsync(ShopNode shop, List<string> before)
    {
        var ended = await shop.Tasks.WaitAsync("turn").WaitAsync(TimeSpan.FromMinutes(1));
        var after = shop.Begun.Select(one => one.Work).ToList();
        var situation = $"Before: {string.Join(", ", before)}. After: {string.Join(", ", after)}.";
        (await shop.Tasks.ReadAsync<string>(ended.Result)).ShouldBe("Done.", situation);

        // Only the work that was under way is done again.
        after.Intersect(before.SkipLast(1)).ShouldBeEmpty(situation);
        before.Union(after).ShouldBe(["accepted", "request 0", "call 0", "request 1", "call 1", "request 2"], ignoreOrder: true, situation);

        var exchange = (await shop.Services.GetRequiredService<TranscriptClient>().GetAsync("support@ada")).Single();
        exchange.Answer.SelectMany(message => message.Contents).Select(content => content.GetType().Name[..^"Content".Length])
            .ShouldBe(["FunctionCall", "FunctionResult", "FunctionCall", "FunctionResult", "Text"], situation);

        var sent = before.Concat(after).Count(work => work.StartsWith("request"));
        var (costs, always) = (shop.Services.GetRequiredService<CostStore>(), new CostQuery("model", new DateOnly(2026, 1, 1), new DateOnly(2099, 1, 1)));
        var sums = await Wait.UntilAsync(
            async () => (await costs.ReadAsync(always)).Total, total => total.Requests >= 3 && total.Requests + total.UnconfirmedRequests >= sent);
        sums.Requests.ShouldBeInRange(3, sent, situation);
        sums.OutputTokens.ShouldBe(10 * sums.Requests, situation);

        // The crash may come between a reservation and its request.
        (sums.Requests + sums.UnconfirmedRequests).ShouldBeInRange(sent, sent + 1, situation);
    }

    private static async Task<(byte[] Store, byte[] Log, List<(string Work, long LogLength)> Begun)> RecordTurnAsync()
    {
        var shop = new ShopNode();
        try
        {
            await shop.InitializeAsync();
            await using (var connection = new SqliteConnection($"Data Source={shop.Store};Pooling=false"))
            {
                await connection.OpenAsync();
                await using var empty = new SqliteCommand("PRAGMA wal_checkpoint(TRUNCATE)", connection);
                (await empty.ExecuteScalarAsync()).ShouldBe(0L);
            }

            var store = await ReadAsync(shop.Store);
            shop.Accepted = new();
            await shop.Tasks.SubmitAsync(new TaskRequest { Id = "turn", Capability = "support", Agent = "support@ada", Input = Payload.FromObject("Order.") });
            shop.Note("accepted");
            shop.Accepted.SetResult();
            await shop.Tasks.WaitAsync("turn");
            return (store, await ReadAsync(shop.Log), [.. shop.Begun]);
        }
        finally
        {
            await shop.DisposeAsync();
        }
    }

    private static async Task<byte[]> ReadAsync(string path)
    {
        await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var copy = new MemoryStream();
        await file.CopyToAsync(copy);
        return copy.ToArray();
    }

    /// <summary>Returns the end of each frame that commits, which is one that has the size of the database.</summary>
    private static IEnumerable<int> FindCommits(byte[] log)
    {
        var frameBytes = FrameHeaderBytes + BinaryPrimitives.ReadInt32BigEndian(log.AsSpan(8));
        for (var start = LogHeaderBytes; start + frameBytes <= log.Length; start += frameBytes)
            if (BinaryPrimitives.ReadInt32BigEndian(log.AsSpan(start + 4)) != 0) yield return start + frameBytes;
    }

    private sealed class ShopNode : NodeFixture
    {
        public ConcurrentQueue<(string Work, long LogLength)> Begun { get; } = [];

        /// <summary>The agent is created only after this, if it is set.</summary>
        public TaskCompletionSource? Accepted { get; set; }

        public string Store => Path.Combine(DataFolder, "agentnet.db");

        public string Log => $"{Store}-wal";

        public TaskClient Tasks => Services.GetRequiredService<TaskClient>();

        public string Note(string work)
        {
            Begun.Enqueue((work, new FileInfo(Log).Length));
            return "Ordered.";
        }

        protected override IHost Build()
        {
            var builder = TestHost.CreateBuilder(DataFolder, ("AgentNet:Service", "shop"));
            var order = AIFunctionFactory.Create((int number) => Note($"call {number}"), "order");
            var model = new TestModel(Answer) { UsagePerAnswer = new() { InputTokenCount = 100, OutputTokenCount = 10 } };
            builder.AddAgentNet(net => net.AddAgent("support", _ =>
            {
                Accepted?.Task.Wait();
                return model.AsAIAgent(tools: [order]);
            }));
            return builder.Build();
        }

        private AIContent Answer(List<ChatMessage> messages, ChatOptions? options)
        {
            var number = messages.Count(message => message.Role == ChatRole.Tool);
            Note($"request {number}");
            return number == 2
                ? new TextContent("Done.")
                : new FunctionCallContent($"call-{number}", "order", new Dictionary<string, object?> { ["number"] = number });
        }
    }
}
