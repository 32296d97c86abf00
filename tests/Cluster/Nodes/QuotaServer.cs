using System.Diagnostics;
using System.Text.Json;

namespace ClusterTests.Nodes;

/// <summary>A provider of chat completions that can be down. Like Azure, it enforces its quota for a minute over periods of ten seconds.</summary>
internal sealed class QuotaServer : IAsyncDisposable
{
    public const int TokensPerMinute = 120_000;

    private const int InputTokens = 20;
    private const int OutputTokens = 80;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(200);

    private readonly WebApplication _server;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Queue<TimeSpan> _accepted = [];
    private readonly Dictionary<int, int> _statuses = [];

    public QuotaServer()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _server = builder.Build();
        _server.Urls.Add("http://127.0.0.1:0");
        _server.MapPost("/v1/chat/completions", AnswerAsync);
        _server.Start();
    }

    public string Url => $"{_server.Urls.Single()}/v1";

    public bool IsDown { get; set; }

    /// <summary>Counts the requests that have got a status.</summary>
    public int Count(int status)
    {
        lock (_statuses) return _statuses.GetValueOrDefault(status);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task AnswerAsync(HttpContext http)
    {
        var response = http.Response;
        lock (_statuses)
        {
            while (_accepted.TryPeek(out var oldest) && _clock.Elapsed - oldest > Period) _accepted.Dequeue();
            var isFull = _accepted.Count * (InputTokens + OutputTokens) >= TokensPerMinute * Period.TotalMinutes;
            response.StatusCode = IsDown ? 503 : isFull ? 429 : 200;
            _statuses[response.StatusCode] = _statuses.GetValueOrDefault(response.StatusCode) + 1;
            if (response.StatusCode == 200) _accepted.Enqueue(_clock.Elapsed);
            if (response.StatusCode == 429) response.Headers.RetryAfter = $"{Math.Ceiling((_accepted.Peek() + Period - _clock.Elapsed).TotalSeconds)}";
        }

        if (response.StatusCode != 200)
        {
            await response.WriteAsJsonAsync(new { error = new { message = "Try again later." } });
            return;
        }

        await Task.Delay(AnswerTime);
        var answer = new
        {
            id = "answer",
            choices = new[] { new { index = 0, delta = new { content = "Done." }, finish_reason = "stop" } },
            usage = new { prompt_tokens = InputTokens, completion_tokens = OutputTokens, total_tokens = InputTokens + OutputTokens },
        };
        response.ContentType = "text/event-stream";
        await response.WriteAsync($"data: {JsonSerializer.Serialize(answer)}\n\ndata: [DONE]\n\n");
    }
}
