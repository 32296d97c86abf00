using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using AgentNet;
using AgentNet.Storage;
using AgentNet.Storage.Moving;

namespace Aged;

/// <summary>Moves a sealed store from SQLite to PostgreSQL and back. In each place it must give the same answers, and its work must go on.</summary>
internal sealed class MoveTrial
{
    private const int Days = 100;

    // Encrypted content is bound to the id of its task, which the copies of a day do not have.
    private const string Unreadable = "payload-sealed";

    // These answers depend on the node or on the time, and reading adds rows to the audit log.
    private static readonly string[] Changing = ["/v1/statistics", "/v1/findings", "{recently}", "/v1/audit?pageSize", "/v1/audit/verify"];

    private static readonly (string Key, string Value) SealKey = ("AgentNet:Seal:Keys:0", Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));

    private readonly Tally _tally = new();

    // The requests that follow the first one of A2A read what they have written.
    private readonly List<Request> _reads =
    [
        .. Request.ParseAll(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "requests.txt")))
            .TakeWhile(request => request.Path != "/a2a")
            .Where(request => request is { Method: "GET", IsSkipped: false } && !Changing.Any(request.Path.Contains)),
    ];

    public async Task<int> RunAsync(int people)
    {
        await using var day = new SqliteStore();
        var began = DateTimeOffset.UtcNow;
        await using (var node = await ShopNode.StartAsync(day, SealKey)) await Day.RunAsync(node, people);

        await using var aged = await day.CloneAsync();
        await new DayCopier(await day.ReadTablesAsync(), began).FillAsync(aged, Days);
        await using (var node = await ShopNode.StartAsync(aged, SealKey)) await node.Get<TaskStore>().CompleteIndexAsync();

        await MoveAndReturnAsync("one day", day, isReal: true);
        await MoveAndReturnAsync($"{Days} days", aged, isReal: false);
        return _tally.End();
    }

    private static AgentNetOptions OptionsOf(IStore store) =>
        new() { DataFolder = store.DataFolder, Database = store.Settings is [var database] ? database.Value : null };

    private static Task<string> SendAsync(ShopNode node, string line, int person) => node.SendAsync(Request.ParseAll(line)[0], person);

    private async Task MoveAndReturnAsync(string name, IStore sqlite, bool isReal)
    {
        await using var postgres = await PostgresStore.CreateAsync();
        foreach (var (source, target, person) in ((IStore, IStore, int)[])[(sqlite, postgres, 0), (postgres, sqlite, 1)])
        {
            List<string> before;
            string head;
            await using (var node = await ShopNode.StartAsync(source, SealKey))
            {
                before = await ReadAsync(node, isReal);
                head = $"{JsonNode.Parse(await SendAsync(node, "GET /v1/audit/verify", person))!["head"]}";
            }

            var clock = Stopwatch.StartNew();
            var moved = new StoreMover(_ => { }, default).Move(OptionsOf(source), OptionsOf(target));
            var place = $"{name} on {(target == postgres ? "PostgreSQL" : "SQLite again")}";
            Console.WriteLine($"{place}: {moved.Rows} rows have moved in {clock.Elapsed.TotalSeconds:0.0} s");

            await using var successor = await ShopNode.StartAsync(target, SealKey);
            Compare(place, before, await ReadAsync(successor, isReal));
            await ContinueAsync(place, successor, person);
            if (!isReal) continue;

            var audit = JsonNode.Parse(await SendAsync(successor, $"GET /v1/audit/verify?head={head}", person))!;
            _tally.Report(audit["problems"]!.AsArray().Count == 0 && (long)audit["rows"]! > 0, $"{place}: the audit log is intact: {audit.ToJsonString()}");
        }
    }

    private async Task<List<string>> ReadAsync(ShopNode node, bool isReal)
    {
        var answers = new List<string>();
        foreach (var request in _reads)
        {
            try
            {
                answers.Add(await node.SendAsync(request, number: 2));
            }
            catch (InvalidOperationException refused) when (!isReal && refused.Message.Contains(Unreadable))
            {
                answers.Add(refused.Message);
            }
        }

        return answers;
    }

    private void Compare(string place, List<string> before, List<string> after)
    {
        Console.WriteLine($"{place}: {after.Count} reads, of which {after.Count(answer => answer.Contains(Unreadable))} meet content that cannot be decrypted");
        foreach (var (request, earlier, later) in _reads.Zip(before, after))
        {
            var start = Math.Max(0, earlier.AsSpan().CommonPrefixLength(later) - 60);
            if (earlier == later) _tally.Add(isPassed: true);
            else _tally.Report(isPassed: false, $"{place}: {request} has answered {Excerpt(earlier)}, and now {Excerpt(later)}");

            string Excerpt(string answer) => answer[start..Math.Min(answer.Length, start + 200)];
        }
    }

    private async Task ContinueAsync(string place, ShopNode node, int person)
    {
        foreach (var client in (string[])["", "tenant "])
        {
            await SendAsync(node, client + """POST /v1/signals/shipped/dy000-{n} "parcel" """, person);
            await ExpectAsync($"a sleeping {client}task gets its signal", client + "GET /v1/tasks/track-dy000-{n}?wait=30", "\"completed\"");
        }

        await SendAsync(node, "keep GET /v1/tasks?parent=return-dy000-{n}", person);
        await SendAsync(node, """POST /v1/inbox/{kept.tasks.0.id} {"answer":"yes"}""", person);
        await ExpectAsync("a sleeping task gets its approval", "GET /v1/tasks/return-dy000-{n}?wait=30", "\"completed\"");

        await SendAsync(node, "person keep GET /chat/threads/t2", person);
        await SendAsync(node, """person POST /chat/threads/t2/questions/{kept.exchanges.0.questions.0.id} {"answer":"yes"}""", person);
        await ExpectAsync("an approved tool runs", "person GET /chat/threads/t2", "Refunded.");

        const string Message = """{"id":"t0","message":{"id":"moved","role":"user","parts":[{"type":"text","text":"again"}]}}""";
        await SendAsync(node, $"person POST /chat/ai-sdk {Message}", person);
        await ExpectAsync("a thread goes on", "person GET /chat/threads/t0", "again");

        async Task ExpectAsync(string what, string request, string text)
        {
            await Wait.UntilAsync(() => SendAsync(node, request, person), answer => answer.Contains(text));
            _tally.Report(isPassed: true, $"{place}: {what}");
        }
    }
}
