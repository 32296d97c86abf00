using AgentNet;
using AgentNet.Agents;
using Microsoft.Extensions.AI;

namespace ClusterTests.Nodes;

/// <summary>A model that writes a file for each request before it answers, as a provider bills it whether or not the answer arrives.</summary>
internal sealed class StandInModel(IConfiguration configuration) : IChatClient
{
    public const int InputTokens = 20;
    public const int LongestAnswer = 80;

    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(1);

    public static AgentNetBuilder Add(AgentNetBuilder net)
    {
        net.Services.AddSingleton<IChatClient, StandInModel>();
        return net.AddAgent<Chat>();
    }

    public async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        // The name has the tokens, since the process may be killed before a content is written.
        var output = Math.Min(LongestAnswer, options!.MaxOutputTokens!.Value);
        await File.WriteAllTextAsync(Path.Combine(configuration["Runs"]!, $"{InputTokens + output}.{Guid.NewGuid():n}.model"), "", cancellationToken);
        await Task.Delay(AnswerTime, cancellationToken);
        return new ChatResponse(new ChatMessage(ChatRole.Assistant, "Hello")) { Usage = new() { InputTokenCount = InputTokens, OutputTokenCount = output } };
    }

    public IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }

    [Agent("chat", Instances = 12, MaxConcurrency = 20)]
    private sealed class Chat(IChatClient model)
    {
        [Capability("chat")]
        public async Task<string> ChatAsync(string text) => (await model.GetResponseAsync(text, new ChatOptions { MaxOutputTokens = 200 })).Text;
    }
}
