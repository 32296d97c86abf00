using System.Security.Cryptography;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Runs;

/// <summary>The arguments with which code in C# has called an agent.</summary>
/// <param name="Chat">The chat options among the options.</param>
internal sealed record AgentCall(
    AIAgent Agent, string Capability, List<ChatMessage> Messages, AgentSession? Session, AgentRunOptions? Options, ChatOptions? Chat, bool IsStreamed)
{
    // Shorter ids may recur in another chat, whose message would then get the first one's answer.
    public const int MinUniqueIdLength = 16;

    /// <summary>Whether the agent is the application's own, and no keyed agent of the network.</summary>
    public bool IsOwn { get; init; }

    /// <summary>Whether the agent only stands for a chat client, which has no tools but those of the call.</summary>
    public bool IsOfChatClient { get; init; }

    /// <summary>The services of the caller, if the agent is a scoped one.</summary>
    public IServiceProvider? Scope { get; init; }

    public List<ChatMessage> NewMessages => OwnHistory.FindNew(Messages);

    public ResponseContinuationToken? Token => Options?.ContinuationToken ?? Chat?.ContinuationToken;

    /// <summary>Whether the run goes on when its caller leaves.</summary>
    public bool IsBackground => AllowsBackground == true;

    public bool WaitsThroughPauses => AllowsBackground == false;

    public bool WantsJson => (Options?.ResponseFormat ?? Chat?.ResponseFormat) is ChatResponseFormatJson;

    /// <summary>Whether the caller will parse the answer, and does not expect a continuation token instead.</summary>
    public bool NeedsWholeAnswer => WantsJson && !IsStreamed && AllowsBackground is null && Token is null;

    /// <summary>Whether the user says something beside their responses to approval requests.</summary>
    public bool HasNewText => NewMessages.Exists(message => message.Role == ChatRole.User && !message.Contents.Any(CallerApprovals.IsOwn)
        && message.GetAgentRequestMessageSourceType() != AgentRequestMessageSourceType.AIContextProvider);

    /// <summary>Whether a repetition of this call is a retry. A response to an approval request counts once too.</summary>
    public bool HasId => NewMessages.FindLast(message => message.Role != ChatRole.System) is { } last
        && ((last.Contents.Any(content => content is ToolApprovalResponseContent) && (Session is not null || Messages.Exists(one => one.MessageId != null)))
            || last.MessageId?.Length >= MinUniqueIdLength);

    public bool HasShortId => Messages is [.., { MessageId.Length: > 0 and < MinUniqueIdLength } last] && last.Role == ChatRole.User;

    private bool? AllowsBackground => Options?.AllowBackgroundResponses ?? Chat?.AllowBackgroundResponses;

    /// <summary>Returns what a retry has in common with this call even if it has other options or another history, or null.</summary>
    /// <param name="isOfUser">Code without a user may send one message to the sessions of many customers, which must not share results.</param>
    public object? FindUniqueMessage(bool isOfUser) => ((isOfUser && !IsOfChatClient) || Chat?.Tools?.Any(tool => tool is AIFunction) == true)
        && Messages is [.., { MessageId.Length: >= MinUniqueIdLength } last] && last.Role == ChatRole.User ? new { last.MessageId, last.Contents } : null;

    /// <summary>Returns what is equal in a repeated request, which may have other times.</summary>
    public static byte[] Identify(ChatInput input)
    {
        try
        {
            // An application that has saved the first answer sends its message twice.
            var first = input.Messages is [.., { MessageId: not null, Text: not "" } last] && last.Role == ChatRole.User
                ? input.Messages.ToList().FindIndex(message => (message.MessageId, message.Text) == (last.MessageId, last.Text))
                : input.Messages.Count;
            var messages = input.Messages.Take(first + 1).Select(message => new { message.Role, message.MessageId, message.Contents });
            return SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(new { messages, input.Options, input.Caller }, ChatInput.Json));
        }
        catch (Exception wrong) when (RunProperties.IsUnstorable(wrong))
        {
            throw new AgentNetException(
                "invalid-request", $"A message cannot be stored. Use the contents of Microsoft.Extensions.AI, with data in them. {wrong.Message}", wrong);
        }
    }

    public RunPosition? ReadToken()
    {
        if (Token is null) return null;
        if (Messages.Count > 0)
            throw new AgentNetException("invalid-request", "A call with a continuation token takes no messages. Remove the token to send new ones.");
        return RunPosition.TryRead(Token.ToBytes().Span)
            ?? throw new AgentNetException("invalid-request", "The continuation token is damaged, or is not from a durable run. Send the message again.");
    }

    /// <param name="leftOut">Gets the key of each additional property that is no data.</param>
    public ChatInput ToInput(Action<string> leftOut)
    {
        var chat = Chat?.Clone();
        if (Options?.ResponseFormat is { } format) (chat ??= new ChatOptions()).ResponseFormat = format;
        chat?.AdditionalProperties = null;

        List<ChatInput.Tool> declared = [.. (Chat?.Tools ?? []).OfType<AIFunctionDeclaration>().Where(tool => tool is not AIFunction)
            .Select(tool => new ChatInput.Tool(tool.Name, tool.Description, tool.JsonSchema))];
        return new ChatInput(OwnHistory.Repair(Messages), chat)
        {
            Tools = declared.Count > 0 ? declared : null,
            Caller = new CallerInput
            {
                RunProperties = RunProperties.Write(Options?.AdditionalProperties, leftOut),
                ChatProperties = RunProperties.Write(Chat?.AdditionalProperties, leftOut),
            },
        };
    }
}
