using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// A node with a heap of 512 MiB gets three times the messages that it can answer, for a minute. It must live, go on at 70 % of its capacity or more,
/// answer every message that it has accepted, and refuse none afterwards.
/// </summary>
internal static class OverloadStory
{
    private const string ChatKey = "the-key-of-the-chat-0123456789abcdef";
    private const string OperatorKey = "the-key-of-the-operator-0123456789ab";
    private const string Answered = "answered";
    private const string Refused = "refused";
    private const int People = 32;

    private static readonly TimeSpan Overload = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Measurement = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromMinutes(2);

    public static async Task RunAsync(Stage stage)
    {
        using var node = await CreateNodeAsync(stage);
        node.Start();
        await TestCluster.UntilAsync("the chat answers", AnswerLimit, async () => await node.CheckReadyAsync() && await SendAsync(node) == Answered);

        // The first round is for the compiler.
        await MeasureAsync(node, 2 * Measurement);
        var capacity = await MeasureAsync(node, Measurement);
        var sent = await OfferAsync(node, 3 * capacity, Overload);

        if (!node.IsRunning) throw new StoryFailedException($"the node has ended with exit code {node.ExitCode}");

        var (answered, refused) = (sent.FindAll(one => one.Outcome == Answered), sent.FindAll(one => one.Outcome == Refused));
        var share = answered.Count(one => one.EndedAt <= Overload) / Overload.TotalSeconds / capacity;
        stage.Tell($"capacity {capacity:0} a second, {answered.Count} answered, {refused.Count} refused, {share:P0} of the capacity");

        // Two rates are comparable only on a quiet machine.
        stage.Expect(share >= 0.7 || WaitLimit.IgnoresTimes, $"the node has done {share:P0} of its capacity");
        foreach (var (outcome, count) in sent.CountBy(one => one.Outcome).Where(kind => kind.Key is not (Answered or Refused)))
            stage.Expect(false, $"{count} messages got: {outcome}");
        if (refused.Count == 0 || answered.Count == 0) throw new StoryFailedException("the node has not both answered and refused messages");

        stage.Time("the slowest answer took", answered.Max(one => one.Took), promisedSeconds: 20);
        stage.Time("a usual refusal took", refused.Select(one => one.Took).Order().ElementAt(refused.Count / 2), promisedSeconds: 1);
        var later = await OfferAsync(node, capacity / 2, Measurement);
        stage.Expect(later.TrueForAll(one => one.Outcome == Answered), "after the overload, a message was not answered");
        stage.Time("afterwards, a usual answer took", later.Select(one => one.Took).Order().ElementAt(later.Count / 2), promisedSeconds: 1);
        await CheckNodeAsync(stage, node);
    }

    private static async Task<NodeProcess> CreateNodeAsync(Stage stage)
    {
        var name = $"overload_{Guid.NewGuid():n}";
        var folder = Directory.CreateDirectory(Path.Combine(stage.Cluster.Folder, name)).FullName;
        var database = await stage.Postgres!.CreateDatabaseAsync(name);
        string[] settings =
        [
            "--Agents", SupportChat.Name, "--AgentNet:DataFolder", folder, "--AgentNet:Database", database, "--Gateway:ApiKeys", OperatorKey,
            "--Gateway:Clients:chat:Key", ChatKey, "--Gateway:Clients:chat:SpeaksForPeople", "true",
        ];
        var node = new NodeProcess("node", "127.0.0.1", Path.Combine(folder, "node.log"), settings) { Launcher = ["env", "DOTNET_GCHeapHardLimit=0x20000000"] };
        node.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", OperatorKey);
        return node;
    }

    /// <summary>Returns the answers per second while each of some people sends a message as soon as the last one is answered.</summary>
    private static async Task<double> MeasureAsync(NodeProcess node, TimeSpan time)
    {
        var (clock, answered) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, People).Select(async _ =>
        {
            while (clock.Elapsed < time)
                if (await SendAsync(node) == Answered) Interlocked.Increment(ref answered);
        }));
        return answered / clock.Elapsed.TotalSeconds;
    }

    /// <summary>Sends messages at a fixed rate, however slowly they are answered.</summary>
    private static async Task<List<Sent>> OfferAsync(NodeProcess node, double perSecond, TimeSpan time)
    {
        var (clock, sending) = (Stopwatch.StartNew(), new List<Task<Sent>>());
        while (clock.Elapsed < time)
        {
            while (sending.Count < clock.Elapsed.TotalSeconds * perSecond) sending.Add(TimeAsync(clock.Elapsed));
            await Task.Delay(TimeSpan.FromMilliseconds(10));
        }

        return [.. await Task.WhenAll(sending)];

        async Task<Sent> TimeAsync(TimeSpan sentAt) => new(await SendAsync(node), clock.Elapsed, clock.Elapsed - sentAt);
    }

    /// <summary>Sends the first message of a new person, and returns its outcome.</summary>
    private static async Task<string> SendAsync(NodeProcess node)
    {
        var message = new { id = "m", role = "user", parts = new[] { new { type = "text", text = "Where is my order?" } } };
        using var request = new HttpRequestMessage(HttpMethod.Post, "/chat/ai-sdk") { Content = JsonContent.Create(new { id = "thread", message }) };
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", ChatKey);
        request.Headers.Add("X-AgentNet-Person", $"{Guid.NewGuid():n}");
        using var limit = new CancellationTokenSource(AnswerLimit);
        try
        {
            using var response = await node.Http.SendAsync(request, limit.Token);
            var body = await response.Content.ReadAsStringAsync();
            var code = response.Headers.TryGetValues("AgentNet-Error", out var codes) ? codes.Single() : "";
            return response.IsSuccessStatusCode ? body.Contains(SupportChat.Answer) ? Answered : "a stream without the answer"
                : response is { StatusCode: HttpStatusCode.ServiceUnavailable, Headers.RetryAfter: not null } && code == "queue-full" ? Refused
                : $"{(int)response.StatusCode} {code}";
        }
        catch (Exception silence) when (silence is HttpRequestException or OperationCanceledException)
        {
            return silence.Message;
        }
    }

    private static async Task CheckNodeAsync(Stage stage, NodeProcess node)
    {
        stage.Expect(!File.ReadAllText(node.Log).Contains(nameof(OutOfMemoryException)), "the node has run out of memory");
        stage.Expect((await node.Http.GetStringAsync("/v1/findings")).Contains("is overloaded"), "no finding shows the overload");
        foreach (var state in (string[])["pending,waiting,assigned,in-progress", "failed,timed-out,cancelled"])
        {
            var found = await node.Http.GetFromJsonAsync<JsonElement>($"/v1/tasks?state={state}");
            stage.Expect(found.GetProperty("tasks").GetArrayLength() == 0, $"there are tasks in the states {state}");
        }
    }

    private sealed record Sent(string Outcome, TimeSpan EndedAt, TimeSpan Took);
}
