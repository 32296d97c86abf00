using System.Runtime.CompilerServices;
using AgentNet.Definitions;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Agents;

/// <summary>
/// Makes an agent of the network available to Microsoft Agent Framework, for example in workflows. Each is a keyed service:
/// services.GetRequiredKeyedService&lt;AIAgent&gt;("writer"). If the agent has several capabilities, the key is the name of one of them.
/// Each run is a task. With a session, the agent remembers earlier runs.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NetworkAgent(string name, TaskClient tasks, AgentClient agents) : AIAgent
{
    private const string Conversation = "conversation";

    public override string Name => name;

    /// <summary>The descriptions of its capabilities.</summary>
    public override string? Description => agents.DescribeAsync(name).AsTask().GetAwaiter().GetResult() is { } agent
        ? string.Join(' ', ChatTarget.OfferedAs(name, agent).Select(capability => capability.Description))
        : null;

    /// <summary>Runs agents that have a language model. Without it, they get only text, like all others.</summary>
    internal ModelRuns? Messages { get; init; }

    protected override string IdCore => name;

    protected override ValueTask<AgentSession> CreateSessionCoreAsync(CancellationToken cancellationToken = default)
    {
        var session = new Session(new AgentSessionStateBag());
        session.StateBag.SetValue(Conversation, Guid.CreateVersion7().ToString("n"));
        return new(session);
    }

    protected override ValueTask<JsonElement> SerializeSessionCoreAsync(
        AgentSession session, JsonSerializerOptions? jsonSerializerOptions = null, CancellationToken cancellationToken = default) => new(session.StateBag.Serialize());

    protected override ValueTask<AgentSession> DeserializeSessionCoreAsync(
        JsonElement serializedState, JsonSerializerOptions? jsonSerializerOptions = null, CancellationToken cancellationToken = default) =>
        new(new Session(AgentSessionStateBag.Deserialize(serializedState)));

    protected override async Task<AgentResponse> RunCoreAsync(
        IEnumerable<ChatMessage> messages, AgentSession? session = null, AgentRunOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = await CreateRequestAsync(messages, session, options, cancellationToken);
        if (ChatInput.Is(request.Input)) return await Messages!.RunAsync(request, cancellationToken);

        var ended = await tasks.RunAsync(request, cancellationToken);
        return new AgentResponse(new ChatMessage(ChatRole.Assistant, await ReadAsync(ended, cancellationToken)) { AuthorName = name }) { AgentId = name };
    }

    protected override async IAsyncEnumerable<AgentResponseUpdate> RunCoreStreamingAsync(
        IEnumerable<ChatMessage> messages,
        AgentSession? session = null,
        AgentRunOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var request = await CreateRequestAsync(messages, session, options, cancellationToken);
        if (ChatInput.Is(request.Input))
        {
            await foreach (var update in Messages!.RunStreamingAsync(request, cancellationToken)) yield return update;
            yield break;
        }

        var (message, isStreamed) = ("", false);
        var events = await tasks.RunStreamingAsync(request, cancellationToken: cancellationToken);
        await foreach (var happened in events.WithCancellation(cancellationToken))
        {
            // When the node of the agent dies, another attempt starts with a new message.
            if (happened.Assigned is not null) (message, isStreamed) = ($"{happened.TaskId}-{happened.Token.Number}", false);

            string? text = null;
            if (happened.Part is not null && await tasks.ReadAsync<JsonElement>(happened.Part, cancellationToken) is { ValueKind: JsonValueKind.String } part)
                text = part.GetString();
            if (happened.Ended is { } ended)
            {
                var result = await ReadAsync(ended, cancellationToken);
                if (!isStreamed) text = result;
            }

            if (text is null) continue;

            isStreamed = true;
            yield return new AgentResponseUpdate(ChatRole.Assistant, text) { AgentId = name, AuthorName = name, MessageId = message, ResponseId = happened.TaskId };
        }
    }

    private async Task<TaskRequest> CreateRequestAsync(
        IEnumerable<ChatMessage> messages, AgentSession? session, AgentRunOptions? options, CancellationToken cancellationToken)
    {
        var target = ChatTarget.Of(name, await agents.DescribeAsync(name, cancellationToken));
        var input = new ChatInput([.. messages], Messages?.Read(options, target.Capability));
        var request = target.CreateRequest(input, session?.StateBag.GetValue<string>(Conversation), Messages?.CanSend(target.Capability) == true);
        if (TaskContext.Current is not { } context) return request;

        // An agent that runs this one during a task cannot give it more than the task may use.
        await context.CheckAsync(request.Capability);
        context.Limit(request);
        request.Region = context.Region ?? "";
        request.InheritsRegion = context.Region is not null;
        return request;
    }

    private async Task<string> ReadAsync(TaskEnded ended, CancellationToken cancellationToken)
    {
        if (ended.State != TaskState.Completed) throw new AgentNetException(ended.Problem ?? new Problem("cancelled", "The task was cancelled."));

        var result = await tasks.ReadAsync<JsonElement>(ended.Result, cancellationToken);
        return result.ValueKind == JsonValueKind.String ? result.GetString()! : result.GetRawText();
    }

    private sealed class Session(AgentSessionStateBag state) : AgentSession(state);
}
