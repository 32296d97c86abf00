using System.Diagnostics;
using System.Net.ServerSentEvents;
using System.Text.Json;
using ClusterTests.Nodes;

namespace ClusterTests.Clients;

/// <summary>A user who sends one message to the <see cref="Clinic"/> over AG-UI. If the stream breaks, the page repeats its request at any instance.</summary>
internal sealed class Chatter
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly string _thread;
    private TimeSpan? _firstWord;
    private DateTime _heardAt;

    public Chatter(Ward ward, int words, string? thread = null)
    {
        Words = words;
        _thread = thread ?? Id;
        Ended = RunAsync(ward);
    }

    public string Id { get; } = $"m{Guid.NewGuid():n}";

    public int Words { get; }

    public DateTime SentAt { get; } = DateTime.UtcNow;

    public Task Ended { get; }

    /// <summary>The time until the first word, or until now.</summary>
    public TimeSpan Waited => _firstWord ?? _clock.Elapsed;

    public bool HasBegun => _firstWord is not null;

    /// <summary>The longest time between two words.</summary>
    public TimeSpan LongestPause { get; private set; }

    public int Breaks { get; private set; }

    /// <summary>The code of the error with which the answer has ended.</summary>
    public string? Error { get; private set; }

    /// <summary>The text of the last message of the agent.</summary>
    public string Answer { get; private set; } = "";

    public bool IsWhole => Error is null && Answer == string.Concat(Enumerable.Repeat(Clinic.Word, Words));

    public override string ToString() =>
        $"{Id} from {SentAt:T} with {Answer.Length / Clinic.Word.Length} of {Words} words, {Breaks} breaks and the error '{Error}'";

    private async Task RunAsync(Ward ward)
    {
        for (; _clock.Elapsed < WaitLimit.Of(TimeSpan.FromMinutes(5)); Breaks++)
        {
            if (ward.Serving.Shuffle().FirstOrDefault() is { } node && await TryReadAsync(node)) return;
            await Task.Delay(RetryDelay);
        }

        Error = "no-end";
    }

    private async Task<bool> TryReadAsync(NodeProcess node)
    {
        var message = new { id = Id, role = "user", content = $"{Id} {Words}" };
        using var request = new HttpRequestMessage(HttpMethod.Post, "/chat/ag-ui")
        {
            Headers = { { "X-User", _thread } },
            Content = JsonContent.Create(new { threadId = _thread, runId = Id, messages = new[] { message } }),
        };
        try
        {
            using var response = await node.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            if (!response.IsSuccessStatusCode) return false;

            await foreach (var item in SseParser.Create(await response.Content.ReadAsStreamAsync()).EnumerateAsync())
                if (Read(JsonSerializer.Deserialize<JsonElement>(item.Data))) return true;
        }
        catch (Exception cut) when (cut is HttpRequestException or IOException)
        {
            // The instance has ended.
        }

        return false;
    }

    /// <summary>Returns whether the answer has ended.</summary>
    private bool Read(JsonElement happened)
    {
        switch (happened.GetProperty("type").GetString())
        {
            case "TEXT_MESSAGE_START":
                Answer = "";
                return false;
            case "TEXT_MESSAGE_CONTENT":
                if (HasBegun && DateTime.UtcNow - _heardAt > LongestPause) LongestPause = DateTime.UtcNow - _heardAt;
                _firstWord ??= _clock.Elapsed;
                _heardAt = DateTime.UtcNow;
                Answer += happened.GetProperty("delta").GetString();
                return false;
            case "MESSAGES_SNAPSHOT":
                // An answer that was finished during a break arrives only in this way.
                var last = happened.GetProperty("messages").EnumerateArray().Last();
                Answer = last.GetProperty("role").GetString() == "assistant" && last.TryGetProperty("content", out var text) ? text.GetString()! : "";
                if (Answer != "") _firstWord ??= _clock.Elapsed;
                return false;
            case "RUN_ERROR":
                if (happened.GetProperty("code").GetString() is not "stream-interrupted" and var code) Error = code;
                return Error is not null;
            case var type:
                return type == "RUN_FINISHED";
        }
    }
}
