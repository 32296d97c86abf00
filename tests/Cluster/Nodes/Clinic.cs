using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using AgentNet;
using Microsoft.Extensions.AI;

namespace ClusterTests.Nodes;

/// <summary>
/// A web application with a chat, and with routes that make its process sick. A message is "ID WORDS": the model writes that many words, four a
/// second, and a file for each request that a provider would bill. At <see cref="Poison"/>, it calls a tool that ends the process.
/// </summary>
internal sealed class Clinic(string runs) : IChatClient
{
    public const string Name = "clinic";
    public const string Word = " word";
    public const int Poison = -1;
    public const int WordsPerSecond = 4;

    private const long HeapLimit = 512 << 20;

    private static readonly List<byte[]> Leak = [];

    public static AgentNetBuilder Add(AgentNetBuilder net) => net
        .AddAgent(new Clinic(net.Configuration["Runs"]!).AsAIAgent(name: Name, tools: [AIFunctionFactory.Create(Crash, "crash")]))
        .AddAgent("version", "version", (int _) => net.Configuration["AgentNet:Version"] ?? "")
        .AddAgent("block", "block", (int milliseconds) => Thread.Sleep(milliseconds));

    public static void Map(WebApplication app)
    {
        app.Use((http, next) =>
        {
            if (http.Request.Headers["X-User"] is [{ } user]) http.User = new(new ClaimsIdentity([new Claim(ClaimTypes.NameIdentifier, user)], "header"));
            return next(http);
        });
        app.MapAgentChat("/chat", Name);
        app.MapGet("/block", () => Thread.Sleep(2000));
        app.MapGet("/limit-threads", () => ThreadPool.SetMaxThreads(128, 128));
        app.MapGet("/leak", FillHeap);
    }

    public static int CountRequests(string runs, string message) => Directory.GetFiles(runs, $"{message}.*.request").Length;

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var order = messages.Last(message => message.Role == ChatRole.User).Text.Split(' ');
        var words = int.Parse(order[1]);
        await File.WriteAllTextAsync(Path.Combine(runs, $"{order[0]}.{Guid.NewGuid():n}.request"), "", cancellationToken);
        if (words == Poison) yield return new ChatResponseUpdate(ChatRole.Assistant, [new FunctionCallContent("call", "crash")]);
        for (var word = 0; word < words; word++)
        {
            if (word > 0) await Task.Delay(TimeSpan.FromSeconds(1.0 / WordsPerSecond), cancellationToken);
            yield return new ChatResponseUpdate(ChatRole.Assistant, Word);
        }
    }

    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }

    private static void Crash()
    {
        Process.GetCurrentProcess().Kill();
        Thread.Sleep(Timeout.Infinite);
    }

    private static void FillHeap()
    {
        if (Leak.Count == 0)
        {
            AppContext.SetData("GCHeapHardLimit", (ulong)HeapLimit);
            GC.RefreshMemoryLimit();
        }

        var before = GC.GetTotalMemory(forceFullCollection: true);
        try
        {
            for (var used = before; used < 0.88 * HeapLimit; used += Leak[^1].Length) Leak.Add(new byte[1 << 20]);
        }
        catch (OutOfMemoryException)
        {
            // The collector's own memory also counts toward the limit, so the heap can be full a little earlier.
        }

        GC.Collect();
        Console.WriteLine($"The leak has filled the heap from {before >> 20} to {GC.GetTotalMemory(forceFullCollection: false) >> 20} MB.");
    }
}
