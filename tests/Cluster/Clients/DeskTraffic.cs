using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using AgentNet.Testing.Tests.Updates;
using ClusterTests.Judging;
using ClusterTests.Nodes;

namespace ClusterTests.Clients;

/// <summary>
/// Customers write into their threads with the <see cref="ReleasedDesk"/>, and a manager approves or denies their jobs. A request that gets no answer,
/// or a 503, is repeated at any instance.
/// </summary>
/// <param name="folder">The folder with the effects.</param>
internal sealed class DeskTraffic(DeskHistory history, string folder, Random random) : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan TimeToRead = TimeSpan.FromSeconds(2);

    /// <summary>The manager's delay for each customer, counted in replaced instances. Each release replaces two.</summary>
    private static readonly int[] Delays = [0, 0, 0, 1, 1, 1, 2, 2, 2, 3, 3, 5];

    private readonly CancellationTokenSource _closing = new();
    private readonly ConcurrentDictionary<int, int> _delayOfJob = [];
    private volatile bool _isEnding;
    private int _replacements;

    // The model looks for the number of a job in texts, so all numbers have the same length.
    private int _lastNumber = 1_000_000;

    /// <summary>The instances that get requests.</summary>
    public NodeProcess[] Nodes { get; set; } = [];

    /// <summary>The release that all instances have reached. Customers ask only for its tools, which all later releases have too.</summary>
    public Design Design { get; set; } = ReleasedDesk.Releases[0];

    /// <summary>Ends after <see cref="End"/>, when each thread has answered one more message. Fails as soon as a client fails.</summary>
    public async Task RunAsync()
    {
        var manager = ManageAsync(new Random(random.Next()));
        List<Task> running = [manager, .. Delays.Select((delay, number) => WriteAsync($"customer{number}", delay, new Random(random.Next())))];
        while (running.Count > 1)
        {
            var ended = await Task.WhenAny(running);
            await ended;
            running.Remove(ended);
        }
    }

    public void NoteReplacement() => Interlocked.Increment(ref _replacements);

    /// <summary>Lets the customers finish, and the manager answer all questions at once.</summary>
    public void End() => _isEnding = true;

    public void Dispose() => _closing.Cancel();

    /// <param name="body">Null for GET.</param>
    public async Task<T> SendAsync<T>(string path, object? body = null)
    {
        for (; ; await Task.Delay(Pause, _closing.Token))
        {
            var nodes = Nodes;
            var http = nodes[Random.Shared.Next(nodes.Length)].Http;
            try
            {
                using var answer = await (body is null ? http.GetAsync(path, _closing.Token) : http.PostAsJsonAsync(path, body, _closing.Token));
                if (answer.IsSuccessStatusCode) return (await answer.Content.ReadFromJsonAsync<T>(_closing.Token))!;
                if (answer.StatusCode != HttpStatusCode.ServiceUnavailable)
                    throw new StoryFailedException($"{path} was answered with {(int)answer.StatusCode}: {await answer.Content.ReadAsStringAsync()}");
            }
            catch (Exception silence) when (silence is HttpRequestException or IOException)
            {
                // The instance has stopped, or was killed.
            }
        }
    }

    private async Task WriteAsync(string customer, int delay, Random choices)
    {
        for (; !_isEnding; await Task.Delay(TimeToRead, _closing.Token))
        {
            var (tools, payments) = (choices.Pick(Design.Members).Tools, choices.Next(1, 3));
            var message = await SubmitAsync(customer, delay, [tools[0], .. Enumerable.Repeat(tools[1], payments)]);

            // The model works only on the newest message, so a customer writes again only if the answer has no further call to begin.
            if (payments == 1 && choices.Next(2) == 0) await WaitAsync(await SubmitAsync(customer, delay, []));
            await WaitAsync(message);
        }

        await WaitAsync(await SubmitAsync(customer, delay, []));
    }

    private async Task<DeskHistory.Message> SubmitAsync(string customer, int delay, List<Design.Tool> tools)
    {
        var jobs = tools.ConvertAll(tool => new DeskHistory.Job(Interlocked.Increment(ref _lastNumber), tool.Id, NeedsApproval: tool.Guard != Guard.None));
        foreach (var job in jobs) _delayOfJob[job.Number] = delay;

        var message = history.Add(customer, $"word{Interlocked.Increment(ref _lastNumber)}", jobs);
        var input = string.Join(' ', jobs.Select(job => $"{job.Tool}:{job.Number}").Prepend(message.Word));
        await SendAsync<JsonElement>("/v1/tasks", new { id = message.Word, capability = ReleasedDesk.Name, agent = "desk@main", person = customer, input });
        return message;
    }

    private async Task WaitAsync(DeskHistory.Message message)
    {
        SeenTask task;
        do task = await SendAsync<SeenTask>($"/v1/tasks/{message.Word}?wait=10");
        while (task.FinishedAt is null);

        message.Answer = task.State == "completed" ? await SendAsync<string>(task.ResultPath!) : $"{task.State}: {task.Problem}";
    }

    private async Task ManageAsync(Random choices)
    {
        Dictionary<string, int> dueAt = [];
        for (; ; await Task.Delay(Pause, _closing.Token))
        {
            foreach (var question in await SendAsync<Question[]>("/v1/inbox"))
            {
                var job = int.Parse(Regex.Match(question.Text, @"\b1\d{6}\b").Value);
                if (dueAt.TryAdd(question.Id, _replacements + _delayOfJob[job])) history.Questions.Enqueue(job);
                if (_replacements < dueAt[question.Id] && !_isEnding) continue;

                var isDone = ReleasedDesk.ReadEffects(folder).Contains(job);
                var decision = history.Decisions.GetOrAdd(job, new DeskHistory.Decision(IsApproved: choices.Next(4) > 0, WasDoneBefore: isDone));
                await SendAsync<JsonElement>($"/v1/inbox/{Uri.EscapeDataString(question.Id)}", new { answer = decision.IsApproved ? "yes" : "no" });
            }
        }
    }

    private sealed record Question(string Id, string Text);
}
