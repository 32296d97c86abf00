using System.Text;
using AgentNet.Agents;
using AgentNet.Agents.Contexts;
using AgentNet.Agents.Running;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.AI.Inspection;
using AgentNet.AI.Remote;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Durable;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Turns;

/// <summary>Makes an attempt a turn of its conversation: opens the exchange, runs the method, and remembers the answer.</summary>
internal sealed class ConversationTurnRunner(
    ExchangeServices exchanges, TurnMemory memory, ConversationLog log, ReplacedCallReader replaced, StoredCalls calls, PayloadStore payloads)
    : IAttemptMiddleware, ITaskContent
{
    public async ValueTask<Payload> InvokeAsync(MethodInvocation invocation, Func<Task<byte[]?>> next)
    {
        var (run, context) = (invocation.Run, invocation.Context);
        var stop = context.CancellationToken;
        if (invocation.IsUndoing) context.History = TurnsBefore(run.Task, context.History);

        // An earlier attempt has answered this turn, and its node died before it could report the result.
        if (context.History.FirstOrDefault(turn => turn.TaskId == run.Task.Id) is { } answered) return await memory.ResultOfAsync(run, answered, stop);
        if (context.History is [.., { Session: { } session }]) context.Session = JsonElement.Parse((await payloads.Patient.ReadAsync(session, stop)).Span);

        var sent = ChatInput.Is(run.Task.Input) && context.TaskHistory?.Round is null ? ChatInput.Read(invocation.Input) : null;
        await using var exchange = await OpenAsync(invocation, sent);

        var method = invocation.Method;
        invocation.Method = input => KeyedRuns.WatchAsync(context, () => TaskModels.WatchAsync(context, () => RunAsync(context, method, input)));
        if (invocation.IsUndoing) invocation.UndoObserver = new UndoNotes(context, calls);
        if (await next() is not { } output) return new Payload();
        if (exchange is not null) await exchange.FinishAsync(output);

        // The method of an agent with a model returns a text, which is the JSON that the caller has asked for.
        if (sent?.ResultSchema is not null && invocation.Capability.Files is not null) output = Encoding.UTF8.GetBytes(ChatInput.TextOf(output));
        return AgentId.IsConversation(run.AgentId)
            ? await memory.RememberAsync(run, context, invocation.Input, output, stop)
            : await payloads.Patient.SaveAsync(run.Task.Id, output, cancellationToken: stop);
    }

    public Task<ReadOnlyMemory<byte>> ReadAsync(TaskContext context, Payload? payload) => log.ReadAsync(context.AgentId, payload, context.CancellationToken);

    public async Task<IReadOnlyList<DataContent>> GetFilesAsync(TaskContext context)
    {
        List<DataContent> files = [];
        foreach (var reference in context.Exchange?.Input.Messages.SelectMany(message => message.Contents).OfType<HostedFileContent>() ?? [])
            if (await context.Exchange!.FindFileAsync(reference.FileId) is { } file) files.Add(file);
        return files;
    }

    /// <summary>A method whose work is undone is replayed with the conversation that it had.</summary>
    private static List<ConversationTurn> TurnsBefore(TaskRequest task, IReadOnlyList<ConversationTurn> turns)
    {
        var own = task.TakesBack ? Tenant.Current.Enter(task.RetryOf[0]) : task.Id;
        return [.. turns.TakeWhile(turn => turn.TaskId != own)];
    }

    private async Task<byte[]> RunAsync(TaskContext context, Func<ReadOnlyMemory<byte>, Task<byte[]>> method, ReadOnlyMemory<byte> input)
    {
        // A result may arrive late, and a replay must leave out the same calls.
        if (context is { TaskHistory: not null, Exchange: { Entries: [{ Replaces: not null }, ..] } exchange })
        {
            context.Turn.ReplacedCalls = new ReplacedCalls(await context.Steps.FindOrRunAsync(
                "replaced calls", () => Retry.WhileUnavailableAsync(() => replaced.ReadAsync(exchange, context.CancellationToken), context.CancellationToken)));
        }

        return await method(input);
    }

    /// <summary>Gives the method the text of its messages. Returns null for a task without a transcript.</summary>
    private async ValueTask<ExchangeWriter?> OpenAsync(MethodInvocation invocation, ChatInput? sent)
    {
        var (run, context) = (invocation.Run, invocation.Context);
        var (isConversation, stop) = (AgentId.IsConversation(run.AgentId), context.CancellationToken);
        if (!ChatInput.Is(run.Task.Input) && !(isConversation && invocation.Capability.Files is not null)) return null;

        var turn = context.Turn;
        turn.Sent = sent;
        if (sent is not null) invocation.Input = sent.ToInput(invocation.Capability.InputSchema.Text);
        if (sent?.ReplacedCalls is { } results) turn.ReplacedCalls = new ReplacedCalls(results);

        // The exchange that is taken back is complete, and stays as it is.
        if (run.Task.TakesBack) return null;

        // Any write would bring back a conversation that was deleted, so this comes first.
        var opening = sent?.Opening is null ? null : await ReadOpeningAsync(run, sent.Opening, stop);

        var (input, publish) = sent is null ? (ChatInput.Of(ChatInput.TextOf(invocation.Input)), null) : (sent, invocation.Reports.Part);

        // The sender of a message in a conversation writes its first entry. This only reads, so it need not wait for the journal.
        var unreadAfter = invocation.Capability.Files is null ? (long?)null : UnfinishedExchanges.FindUnreadAfter(context.History);
        var firstRun = isConversation && sent is not null && TaskHistories.IsFirstRun(run) && run is { TaskNumber: > 0, Undo: null }
            ? ExchangeStart.ReadFirstRunAsync(exchanges, run, unreadAfter, stop)
            : Task.FromResult<ExchangeStart?>(null);

        // A conversation exists once its journal has an entry, and an exchange that is stopped or waits adds none.
        if (isConversation && context.History.Count == 0 && !await context.Memory.GetAsync<bool>(AgentRunner.BegunKey, stop))
            await context.Memory.SetAsync(AgentRunner.BegunKey, true, stop);

        var start = await firstRun ?? await ExchangeStart.ReadAsync(exchanges, context.TaskId, input, stop);
        turn.Exchange = new ExchangeWriter(exchanges, context.TaskId, start, run.Attempt.Token, input, publish, stop)
        {
            History = context.TaskHistory, Budget = context.Budget,
        };
        if (sent?.Opening is { IsInstruction: true }) turn.Exchange.Instruction = opening;
        else if (opening is not null) invocation.Method = _ => Task.FromResult(JsonSerializer.SerializeToUtf8Bytes(opening, AgentJson.Options));
        return turn.Exchange;
    }

    private async Task<string> ReadOpeningAsync(RunAttempt run, Opening opening, CancellationToken stop) =>
        await Retry.WhileUnavailableAsync(() => exchanges.Store.FindOpeningAsync(run.AgentId, opening, stop), stop)
        ?? throw new PermanentTaskException("thread-deleted", "The thread was deleted before this message had its turn, so nothing was written.");
}
