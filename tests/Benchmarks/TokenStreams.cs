using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using System.Text.Json;
using AgentNet;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>Measures how long a token takes from a model on one node to a client of the chat on another. Each token is the time at which it was made.</summary>
internal static class TokenStreams
{
    public const string ChatService = "chat";

    private const int SecondsPerAnswer = 20;
    private const int WarmupRounds = 5;

    public static async Task MeasureAsync(string folder, int answers, int tokensPerSecond)
    {
        var agent = new ChatClientAgent(new ClockModel(tokensPerSecond), name: "talker");
        await using var writer = await BenchmarkNode.StartAsync(folder, postgres: null, net => net.AddAgent(agent));
        await using var reader = await BenchmarkNode.StartAsync(
            folder, postgres: null, configure: null, ("AgentNet:Name", "n2"), ("AgentNet:Service", ChatService), ("AgentNet:Seeds:0", BenchmarkNode.AddressOf(writer)));
        var tasks = reader.Services.GetRequiredService<TaskClient>();
        using var http = new HttpClient { BaseAddress = new Uri(reader.Urls.First()) };

        // All clients repeat their requests, and start at different times. So answers begin and end during the round that counts.
        var (delays, length) = (new ConcurrentQueue<double>(), TimeSpan.FromSeconds(SecondsPerAnswer));
        var interrupted = 0;
        var from = Stopwatch.GetTimestamp() + Ticks(WarmupRounds * length);
        var until = from + Ticks(length);
        var clients = Task.WhenAll(Enumerable.Range(0, answers).Select(ChatAsync));
        await Task.Delay(WarmupRounds * length);
        var (turn, used) = ((await tasks.GetStatisticsAsync()).LastTurn, Environment.CpuUsage.TotalTime);
        await Task.Delay(length);
        var (turns, cores) = ((await tasks.GetStatisticsAsync()).LastTurn - turn, (Environment.CpuUsage.TotalTime - used) / length);
        await clients;

        var sorted = delays.Order().ToList();
        Console.WriteLine($"{answers} answers at once, {sorted.Count / length.TotalSeconds:0} tokens per second, {cores:0.0} cores");
        Console.WriteLine($"from the model to the client: {sorted[sorted.Count / 2]:0.0} ms median, {sorted[sorted.Count * 99 / 100]:0.0} ms p99");
        Console.WriteLine($"writes to the journal: {turns / length.TotalSeconds:0} per second");
        Console.WriteLine($"answers that were refused, interrupted or begun again, also while warming up: {interrupted}");
        await reader.StopAsync();
        await writer.StopAsync();

        async Task ChatAsync(int client)
        {
            await Task.Delay(length * client / answers);
            while (Stopwatch.GetTimestamp() < until)
            {
                try
                {
                    await foreach (var made in ReadTokensAsync(http, $"user-{client}", $"{Guid.NewGuid():N}", SecondsPerAnswer * tokensPerSecond))
                        if (made >= from && made < until) delays.Enqueue(Stopwatch.GetElapsedTime(made).TotalMilliseconds);
                }
                catch (HttpRequestException)
                {
                    Interlocked.Increment(ref interrupted);
                    await Task.Delay(length);
                }
            }
        }
    }

    /// <summary>Serves the agent as a chat, to the user whom a header names.</summary>
    public static void MapChat(WebApplication app)
    {
        app.Use((http, next) =>
        {
            if (http.Request.Headers["X-User"] is [{ } user]) http.User = new(new ClaimsIdentity([new Claim(ClaimTypes.NameIdentifier, user)], "header"));
            return next(http);
        });
        app.MapAgentChat("/chat", "talker");
    }

    private static long Ticks(TimeSpan time) => (long)(time.TotalSeconds * Stopwatch.Frequency);

    public static async IAsyncEnumerable<long> ReadTokensAsync(HttpClient http, string user, string threadId, int? expected)
    {
        var body = new { threadId, runId = "run", messages = new[] { new { id = $"{Guid.NewGuid():N}", role = "user", content = "Hello" } } };
        using var request = new HttpRequestMessage(HttpMethod.Post, "/chat/ag-ui") { Content = JsonContent.Create(body), Headers = { { "X-User", user } } };
        using var response = (await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead)).EnsureSuccessStatusCode();
        var count = 0;
        await foreach (var item in SseParser.Create(await response.Content.ReadAsStreamAsync(), (_, data) => ReadDelta(data)).EnumerateAsync())
        {
            foreach (var token in item.Data.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                count++;
                yield return long.Parse(token, CultureInfo.InvariantCulture);
            }
        }

        if (count != (expected ?? count)) throw new InvalidOperationException($"An answer had {count} tokens instead of {expected}.");
    }

    private static string ReadDelta(ReadOnlySpan<byte> json)
    {
        // A snapshot replaces the text of an attempt that has ended.
        if (json.IndexOf("RUN_ERROR"u8) >= 0 || json.IndexOf("MESSAGES_SNAPSHOT"u8) >= 0) throw new HttpRequestException("The answer was interrupted.");

        if (json.IndexOf("TEXT_MESSAGE_CONTENT"u8) < 0) return "";
        for (var reader = new Utf8JsonReader(json); reader.Read();)
            if (reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals("delta"u8) && reader.Read()) return reader.GetString()!;
        return "";
    }

    private sealed class ClockModel(int tokensPerSecond) : IChatClient
    {
        public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
            GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

        public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
            IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1) / tokensPerSecond);
            for (var token = 0; token < SecondsPerAnswer * tokensPerSecond && await timer.WaitForNextTickAsync(cancellationToken); token++)
                yield return new ChatResponseUpdate(ChatRole.Assistant, $"{Stopwatch.GetTimestamp()} ");
        }

        public object? GetService(Type serviceType, object? serviceKey = null) => null;

        public void Dispose()
        {
        }
    }
}
