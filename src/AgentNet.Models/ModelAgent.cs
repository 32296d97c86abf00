using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.AI.Runs;
using AgentNet.AI.Traces;
using AgentNet.Common;
using AgentNet.Durable.Warnings;
using AgentNet.Exchanges;
using AgentNet.Models.Answers;
using AgentNet.Models.Callers;
using AgentNet.Models.Notes;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using AgentNet.Models.Teams;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Telemetry;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models;

/// <summary>Lets an agent of Microsoft Agent Framework answer once, or take one turn in a conversation.</summary>
internal sealed class ModelAgent(AIAgent agent, AIAgentOptions settings, TaskClient tasks, IServiceProvider services, ILoggerFactory loggers)
{
    public Task<string> AnswerAsync(string message, TaskContext context) =>
        Tracing.Source.HasListeners() ? TraceAsync(message, context) : RunAsync(message, context);

    private async Task<string> TraceAsync(string message, TaskContext context)
    {
        using var span = GenAISpans.StartAgent(agent, context.Capability, hasOwnTelemetry: agent.GetService<OpenTelemetryAgent>() is not null);
        try
        {
            return await RunAsync(message, context);
        }
        catch (Exception error) when (span is not null && context.TaskHistory.Pause is null && error is not (TaskSleepsException or TaskPostponedException))
        {
            span.NoteFailure(error);
            throw;
        }
    }

    private async Task<string> RunAsync(string message, TaskContext context)
    {
        if (context.Exchange?.JoinedTo is { } joined) return await GetAnswerOfAsync(joined, context);

        var instruction = context.Exchange?.Instruction;
        var input = instruction is null ? context.Exchange?.Input ?? context.Turn.Sent ?? ChatInput.Of(message) : ChatInput.Of(Opening.ToPrompt(instruction));
        input = input with { Messages = await KeyedMembers.RemoveOwnCallsAsync(input.Messages, context) };
        if (input.Caller is not null && services.GetService<RunSubmitter>() is { } runs) await runs.ThrowIfSentTwiceAsync(context);

        var (unfinished, later) = input.Caller?.Own is { } call ? (new(call.Missed, call.Paused), null) : await EnterConversationAsync(context);
        services.GetRequiredService<TeamWarnings>().Check(context.Capability, agent, settings, TeamMembers.Of(agent));
        if (input.Caller is not null) services.GetRequiredService<TeamWarnings>().CheckMiddleware(context.Capability, agent);
        context.Exchange?.HasUntrustedFiles = settings.UntrustedFiles;

        if (input.Caller?.Own is not null)
        {
            var own = new OwnTurn(agent, input, services, context);
            var hosted = new HostedTurn(agent, settings, input with { Messages = own.Messages }, unfinished, later, services, context) { Own = own };
            return await own.WatchAsync(() => hosted.AnswerAsync(format: null, savesSession: input.Caller.Session is not null));
        }

        var turn = new HostedTurn(agent, settings, input, unfinished, later, services, context);
        var typed = input.ResultSchema is null ? null : new TypedAnswer(input.ResultSchema);
        // Later turns get the answer to an instruction from the transcript, without that instruction.
        var answer = await turn.AnswerAsync(typed?.Format, savesSession: instruction is null);
        if (typed is not null) return typed.Read(answer);

        // A caller that has sent a plain text gets nothing but a text back.
        return context.Exchange is { IsCutOff: true, PublishesParts: false } ? $"{answer}\n\n[Cut short: the model may write no longer answer.]" : answer;
    }

    /// <summary>Returns the exchanges that the session lacks, and the later messages if they steer this one.</summary>
    private async Task<(UnfinishedExchanges Unfinished, LaterMessages? Later)> EnterConversationAsync(TaskContext context)
    {
        if (!AgentId.IsConversation(context.AgentId)) return (new UnfinishedExchanges([], []), null);

        // A turn that is taken back is only replayed with its session.
        if (context.Exchange is not { } exchange)
        {
            await OpenLogAsync(context, context.AgentId);
            return (new UnfinishedExchanges([], []), null);
        }

        // A conversation takes one turn at a time, so one that waits for days must make room.
        context.TaskHistory.SleepsWhilePaused = true;
        var later = new LaterMessages(exchange, context.CancellationToken);
        var behavior = exchange.Instruction is null ? settings.OnNewMessage : NewMessageBehavior.Queue;
        if (behavior == NewMessageBehavior.Replace) _ = ReplaceAsync(later, exchange);

        var unfinished = await ReadUnfinishedAsync();
        var repeatsLastTurn = context.History is [.., { TaskId: var last }]
            && (context.Request.RetryOf.Select(Tenant.Current.Enter).Contains(last) || context.Turn.ReplacedCalls?.HasTask(last) == true);
        if ((unfinished.IsLastTurnReplaced || repeatsLastTurn) && await context.Turn.TryRewindAsync()) unfinished = await ReadUnfinishedAsync();

        await OpenLogAsync(context, exchange.Owner);
        return (unfinished, behavior == NewMessageBehavior.Steer ? later : null);

        async Task<UnfinishedExchanges> ReadUnfinishedAsync()
        {
            var stop = context.CancellationToken;
            var read = await Retry.WhileUnavailableAsync(
                () => UnfinishedExchanges.ReadAsync(exchange, context.History, context.Turn.ReplacedCalls, stop), stop);
            return read with
            {
                Ended = await KeyedMembers.RemoveOwnCallsAsync(read.Ended, context), Paused = await KeyedMembers.RemoveOwnCallsAsync(read.Paused, context),
            };
        }
    }

    private async Task OpenLogAsync(TaskContext context, string conversation)
    {
        var log = services.GetRequiredService<ConversationLog>();
        if (await Retry.WhileUnavailableAsync(() => Task.FromResult(log.TryUse(context.History)), context.CancellationToken))
            context.Turn.Log = new SessionMessages(log, services.GetRequiredService<MessageCache>(), conversation, context.History);
    }

    private async Task ReplaceAsync(LaterMessages later, ExchangeWriter exchange)
    {
        try
        {
            await later.StopForNextAsync();
        }
        catch (Exception error)
        {
            if (!exchange.Ended.IsCancellationRequested)
                loggers.CreateLogger<ModelAgent>().LogWarning(error, "Later messages cannot replace this answer, and wait until it is complete.");
        }
    }

    /// <summary>A message that has steered an earlier exchange shares its answer, as far as there is one.</summary>
    private async Task<string> GetAnswerOfAsync(string taskId, TaskContext context)
    {
        if (context.History.LastOrDefault(turn => turn.TaskId == taskId) is { } turn)
            return ChatInput.TextOf(await context.ReadContentAsync(turn.Output));

        var earlier = await tasks.GetAsync(taskId, context.CancellationToken);
        return ExchangeServices.StateOf(earlier) == ExchangeState.Failed ? throw PermanentTaskException.Of(earlier.Problem) : "";
    }
}
