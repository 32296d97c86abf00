using System.Runtime.CompilerServices;
using AgentNet;
using AgentNet.Agents;
using Microsoft.Extensions.AI;

namespace ClusterTests.Nodes;

/// <summary>
/// The model of an agent that looks up an order, and refunds it after an approval. Each request and each function writes a file. The nodes of
/// an <see cref="EarlierBuild"/> run it too, so this file uses only what was released.
/// </summary>
internal sealed class RefundDesk(string folder) : IChatClient
{
    private static readonly string[] Functions = ["lookup", "refund"];

    public static AgentNetBuilder Add(AgentNetBuilder net)
    {
        var model = new RefundDesk(net.Configuration["Runs"]!);
        var functions = model.CreateFunctions();
        return net.AddAgent(model.AsAIAgent(name: "refunds", tools: [functions[0], new ApprovalRequiredAIFunction(functions[1])]));
    }

    /// <summary>Returns the requests and function calls for an order, sorted by name.</summary>
    public static string ReadEffects(string folder, string order) =>
        string.Join(' ', Directory.GetFiles(folder, $"{order}.*.desk").Select(file => Path.GetFileName(file).Split('.')[1]).Order(StringComparer.Ordinal));

    public AIFunction[] CreateFunctions() => Array.ConvertAll(Functions, name => AIFunctionFactory.Create((string order) => Write(order, name), name));

    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var order = messages.First(message => message.Role == ChatRole.User).Text;
        var results = messages.SelectMany(message => message.Contents).OfType<FunctionResultContent>().Select(result => $"{result.Result}").ToList();
        Write(order, $"request{results.Count + 1}");
        AIContent answer = results.Count < Functions.Length
            ? new FunctionCallContent($"{Guid.NewGuid():n}", Functions[results.Count], new Dictionary<string, object?> { ["order"] = order })
            : new TextContent(string.Join(' ', results));
        return Task.FromResult(new ChatResponse(new ChatMessage(ChatRole.Assistant, [answer])));
    }

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        foreach (var update in (await GetResponseAsync(messages, options, cancellationToken)).ToChatResponseUpdates()) yield return update;
    }

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }

    private string Write(string order, string effect)
    {
        File.WriteAllText(Path.Combine(folder, $"{order}.{effect}.{Guid.NewGuid():n}.desk"), "");
        return effect;
    }
}
