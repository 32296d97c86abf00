using AgentNet.Agents;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Streaming;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Client;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>Sends messages to an agent and follows its answers, on any node.</summary>
internal sealed class ExchangeClient(ExchangeServices exchanges, AgentLookup agents, ExchangeQuestions questions, StoreFormat format, UploadQuota uploads)
{
    /// <summary>Creates the task for messages. Refuses files that the agent cannot read.</summary>
    /// <param name="agent">The name of an agent with one capability, or of a capability.</param>
    /// <param name="thread">The name of the conversation, or null for none.</param>
    public async Task<NewExchange> CreateRequestAsync(
        string agent, string? thread, IReadOnlyList<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken)
    {
        // Workers would take the messages for their input.
        var target = ChatTarget.Of(agent, await agents.FindAsync(agent, cancellationToken));
        var exchange = target.CreateRequest(new ChatInput(messages, options), thread, !agents.IsWorker(target.Agent));

        // Otherwise a person could type {"$from":"ID"}.
        exchange.Request.UsesResults = false;
        return exchange;
    }

    /// <summary>Whether a finished answer can be replaced. An agent without a model would do all its work again, and could not know.</summary>
    public async Task<bool> CanReplaceAsync(string agent, CancellationToken cancellationToken) =>
        ChatTarget.Of(agent, await agents.FindAsync(agent, cancellationToken)).Capability.TakesMessages && format.CanUse(Feature.Replacements);

    /// <summary>Throws if the files of a message exceed a cap on uploads. <see cref="SendAsync"/> counts them.</summary>
    public Task CheckUploadsAsync(NewExchange exchange, CancellationToken cancellationToken) =>
        uploads.CheckAsync(uploads.FindCounts(), SizeOfFiles(exchange.Input), cancellationToken);

    /// <summary>Stores the files of a request, submits it, and adds it to the transcript. A repeated request joins the first one.</summary>
    public async Task<SubmittedTask> SendAsync(NewExchange exchange, CancellationToken cancellationToken)
    {
        var (request, input) = exchange;
        if (!ChatInput.Is(request.Input)) return await exchanges.Tasks.SubmitAsync(request, cancellationToken);

        using var admitted = await exchanges.Tasks.AdmitAsync(request, cancellationToken);
        request = new TaskRequest(request) { IsAdmitted = request.IsAdmitted, HasNewId = request.HasNewId || request.Id == "", FreeId = request.FreeId };
        if (request.Id == "") request.Id = NewTaskId.Create();
        if (TaskRequestRules.Check(request) is { } wrong) throw new AgentNetException(wrong);

        // The files stay with their conversation even if the task is rejected, so their count stays too.
        await uploads.TakeAsync(uploads.FindCounts(), SizeOfFiles(input), cancellationToken);
        var messages = new List<ChatMessage>();
        foreach (var message in input.Messages) messages.Add(await exchanges.Files.StoreAsync(ExchangeServices.OwnerOf(request), message, cancellationToken));
        input = input with { Messages = messages };
        request.Input = input.ToPayload();

        var turn = await exchanges.GetLastTurnAsync(cancellationToken);
        var submitted = await exchanges.Tasks.SubmitAsync(request, cancellationToken);
        submitted.AfterTurn = turn;
        if (!AgentId.IsConversation(request.Agent)) return submitted;

        // The transcript shows the message while it waits for its turn.
        var task = submitted.Accepted is { } accepted ? Tenant.Current.Leave(accepted) : await exchanges.Tasks.GetAsync(submitted.Id, cancellationToken);
        await exchanges.BeginAsync(task, input, turn, cancellationToken);
        return submitted;
    }

    /// <summary>Returns the answer to a message that was just sent, without asking for its task.</summary>
    public IAsyncEnumerable<ExchangeUpdate> FollowAsync(SubmittedTask sent, CancellationToken cancellationToken) =>
        FollowAsync(sent.Id, isOwnCall: false, sent, skipsPieces: false, cancellationToken);

    /// <summary>Returns the answer of a task from its beginning, as it is written.</summary>
    public IAsyncEnumerable<ExchangeUpdate> FollowAsync(string taskId, CancellationToken cancellationToken) =>
        FollowAsync(taskId, isOwnCall: false, sent: null, skipsPieces: false, cancellationToken);

    public IAsyncEnumerable<ExchangeUpdate> FollowAsync(
        string taskId, bool isOwnCall, SubmittedTask? sent, bool skipsPieces, CancellationToken cancellationToken) =>
        new ExchangeReader(exchanges, questions, taskId, isOwnCall) { Sent = sent, SkipsPieces = skipsPieces }.ReadAsync(cancellationToken);

    /// <summary>Returns the file that an update refers to.</summary>
    public async Task<AIContent> OpenAsync(TaskRequest request, HostedFileContent file, CancellationToken stop) =>
        await Retry.WhileUnavailableAsync(() => exchanges.Files.FindAsync(ExchangeServices.OwnerOf(request), file.FileId, stop), stop) ?? (AIContent)file;

    /// <summary>Returns a result with its files, which no other conversation could read.</summary>
    public async Task<AIContent> OpenAsync(TaskRequest request, FunctionResultContent content, CancellationToken stop) =>
        await ToolResult.ReplaceAsync<HostedFileContent>(content.Result, file => OpenAsync(request, file, stop)) is { } parts ? content.With(parts) : content;

    private static long SizeOfFiles(ChatInput input) =>
        input.Messages.SelectMany(message => message.Contents).OfType<DataContent>().Sum(file => (long)file.Data.Length);
}
