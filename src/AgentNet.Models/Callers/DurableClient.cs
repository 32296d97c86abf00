using System.Runtime.CompilerServices;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Callers;

/// <summary>Takes the place of an application's chat client among the services. Each request is a run of an agent that adds nothing.</summary>
internal sealed class DurableClient(IChatClient client, CallHome home) : DelegatingChatClient(client)
{
    public AIAgent Agent => field ??= new ChatClientAgent(
        DurableChatClient.Over(InnerClient, home.Price, ownsClient: false), new ChatClientAgentOptions { UseProvidedChatClientAsIs = true });

    public override async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (CallHome.IsInTask) return await base.GetResponseAsync(messages, options, cancellationToken);

        var response = (await CreateRun(messages, options, isStreamed: false).GetAsync(cancellationToken).ConfigureAwait(false)).AsChatResponse();
        if (response.ContinuationToken is null) return response;

        foreach (var message in response.Messages) MarkCalls(message.Contents, options);
        return response;
    }

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        CallHome.IsInTask ? base.GetStreamingResponseAsync(messages, options, cancellationToken) : StreamAsync(messages, options, cancellationToken);

    protected override void Dispose(bool disposing) => base.Dispose(disposing && home.IsOwned);

    /// <summary>Otherwise a function loop around this client would run a call that waits for its approval.</summary>
    private static void MarkCalls(IList<AIContent> contents, ChatOptions? options)
    {
        for (var index = 0; index < contents.Count; index++)
        {
            if (contents[index] is not FunctionCallContent call || options?.Tools?.Any(tool => tool is AIFunction && tool.Name == call.Name) != true) continue;
            contents[index] = new FunctionCallContent(call.CallId, call.Name, call.Arguments)
            {
                InformationalOnly = true, AdditionalProperties = call.AdditionalProperties, RawRepresentation = call.RawRepresentation,
            };
        }
    }

    private async IAsyncEnumerable<ChatResponseUpdate> StreamAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var update in CreateRun(messages, options, isStreamed: true).StreamAsync(cancellationToken).ConfigureAwait(false))
        {
            MarkCalls(update.Contents, options);
            yield return update.AsChatResponseUpdate();
        }
    }

    private OwnRun CreateRun(IEnumerable<ChatMessage> messages, ChatOptions? options, bool isStreamed)
    {
        if (options?.Tools?.Any(tool => tool is AIFunction) == true && InnerClient.GetService<FunctionInvokingChatClient>() is null)
        {
            throw new AgentNetException(
                UnrecordedCalls.Unsupported,
                $"The chat client '{home.Service.Name}' calls no functions itself, so they would run outside of its task. Add UseFunctionInvocation() to "
                + "its registration. For a tool that your own loop runs, pass tool.AsDeclarationOnly().");
        }

        // An agent that the application has created over this client expects its tools to see its session and its options.
        var outer = AIAgent.CurrentRunContext;
        var run = new ChatClientAgentRunOptions(options) { AdditionalProperties = outer?.RunOptions?.AdditionalProperties };
        return home.CreateRun(home.Describe(Agent, messages, outer?.Session, run, isStreamed), outer?.Agent);
    }
}
