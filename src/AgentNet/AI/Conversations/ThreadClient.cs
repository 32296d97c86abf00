using System.Text;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;

namespace AgentNet.Agents;

/// <summary>
/// Lets an agent write first, in a thread such as "support@main" of the current user. In a task, each call is a step. See docs/ai/writing-first.md.
/// </summary>
public sealed class ThreadClient
{
    private const int MaxTextLength = 100_000;
    private const int MaxNameLength = 200;

    private readonly ExchangeServices _exchanges;
    private readonly AgentLookup _agents;

    internal ThreadClient(ExchangeServices exchanges, AgentLookup agents)
    {
        _exchanges = exchanges;
        _agents = agents;
    }

    /// <summary>Adds a text to a thread, as a message of its agent. No model is asked.</summary>
    /// <param name="id">The idempotency key: a thread gets one message for each id, such as "claim 17 settled".</param>
    /// <param name="newThreadTitle">With a title, a thread that does not exist is begun.</param>
    /// <returns>The id of the task that writes the message, as soon as that is stored. Null if the thread does not exist or was deleted.</returns>
    public Task<string?> PostAsync(string conversation, string id, string text, string? newThreadTitle = null, CancellationToken cancellationToken = default) =>
        WriteAsync(conversation, id, text, isInstruction: false, newThreadTitle, cancellationToken);

    /// <summary>Has the agent's model write a message from an instruction, which neither the user nor later turns get to see.</summary>
    /// <inheritdoc cref="PostAsync"/>
    public Task<string?> InstructAsync(
        string conversation, string id, string instruction, string? newThreadTitle = null, CancellationToken cancellationToken = default) =>
        WriteAsync(conversation, id, instruction, isInstruction: true, newThreadTitle, cancellationToken);

    private static void Check(string? text, string what, int maxLength)
    {
        if (string.IsNullOrWhiteSpace(text) || text.Length > maxLength)
            throw new AgentNetException("invalid-request", $"The {what} is empty or too long. Use 1 to {maxLength} characters.");
    }

    private async Task<string?> WriteAsync(string conversation, string id, string text, bool isInstruction, string? title, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(conversation);
        Check(id, "id of the message", MaxNameLength);
        Check(text, "text", MaxTextLength);
        if (title is not null) Check(title, "title", MaxNameLength);

        var owner = TranscriptClient.OwnerOf(conversation);
        if (PersonId.FindInAgent(owner) != Tenant.Current.Mark)
            throw new AgentNetException("invalid-request", $"'{conversation}' is not a thread of the current user. Write to it inside CurrentPerson.Use.");

        // The routes of a chat would refuse any other name, so the person could neither read nor delete the thread.
        if (title is not null && Tenant.Current.Person != "" && !ThreadId.IsValid(conversation[(conversation.IndexOf('@') + 1)..]))
            throw new AgentNetException("invalid-id", ThreadId.Rule);

        var hash = TaskIds.Hash(Encoding.UTF8.GetBytes($"{owner}\n{id}"));
        var opening = new Opening(TranscriptStore.OpeningNameOf(hash), isInstruction, title);
        return TaskContext.Current is { HasEnded: false } context
            ? await context.Steps.OnceAsync($"message {hash}", () => Retry.WhileUnavailableAsync(SendAsync, context.CancellationToken))
            : await SendAsync();

        Task<string?> SendAsync() => SubmitAsync(conversation, $"opening-{hash}", opening, text, cancellationToken);
    }

    private async Task<string?> SubmitAsync(string conversation, string taskId, Opening opening, string text, CancellationToken cancellationToken)
    {
        // The stored id is the same whether the code acts as the person, or works on a task of theirs.
        var (tenant, tasks, owner) = (Tenant.Current, _exchanges.Tasks, TranscriptClient.OwnerOf(conversation));
        if (tenant is { Person: not "", IsRestricted: false }) taskId = PersonId.AddToTask(tenant.Mark, taskId);

        // The transcript outlives the task.
        if (await _exchanges.Store.FindPositionAsync(owner, tenant.Enter(taskId), cancellationToken) is not null) return taskId;

        var input = ChatInput.Of(Opening.Note) with { Opening = opening };
        var request = await CreateRequestAsync(conversation, input, cancellationToken);
        request.Id = taskId;
        tasks.Format.Require(Feature.Openings);

        // The input of the task has only a note, so the rules get a copy with the text.
        await WorkGuard.CheckAsync([new TaskRequest(request) { Input = ChatInput.Of(text).ToPayload() }], cancellationToken);
        using var judged = WorkGuard.Use(null);
        if (!await _exchanges.Store.TryAddOpeningAsync(owner, opening, text, cancellationToken)) return null;

        // Unlike other work that an agent begins, the person must be able to follow this.
        var origin = tenant.PassOn(Way.Task);
        origin?.IsHidden = false;
        var turn = await _exchanges.GetLastTurnAsync(cancellationToken);
        try
        {
            await tasks.SubmitForAsync(origin, request, cancellationToken);
        }
        catch (AgentNetException deleted) when (deleted.Code == Problem.TaskDeleted)
        {
            return null;
        }

        // The transcript shows the exchange while it waits for its turn.
        await _exchanges.BeginAsync(await tasks.GetAsync(taskId, cancellationToken), input, turn, cancellationToken);
        return taskId;
    }

    private async Task<TaskRequest> CreateRequestAsync(string conversation, ChatInput input, CancellationToken cancellationToken)
    {
        var (name, thread) = (AgentId.PoolOf(conversation), conversation[(conversation.IndexOf('@') + 1)..]);
        var target = ChatTarget.Of(name, await _agents.FindAsync(name, cancellationToken));
        if (target.Agent.Name != name)
            throw new AgentNetException("invalid-request", $"'{name}' is a capability. Name the thread by its agent: {target.Agent.Name}@{thread}.");
        if (input.Opening!.IsInstruction && !target.Capability.TakesMessages)
            throw new AgentNetException("invalid-request", $"{name} has no language model that could follow an instruction. Use PostAsync.");

        var request = target.CreateRequest(input, thread, sendsMessages: true).Request;
        request.UsesResults = false;
        return request;
    }
}
