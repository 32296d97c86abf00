using System.Diagnostics;
using System.Text;
using AgentNet.Agents;
using AgentNet.Definitions;
using AgentNet.Exchanges;
using AgentNet.ReadyAgents.Models.Servers;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Lets an agent of Microsoft Agent Framework answer once, or take one turn in a conversation.</summary>
internal sealed class ModelAgent(
    AIAgent agent, AIAgentOptions settings, AgentClient agents, TaskClient tasks, AgentNetOptions node, IServiceProvider services, ILoggerFactory loggers)
{
    // Parts of an answer are sent no more often than this, since each is an event that is stored.
    private static readonly TimeSpan PartInterval = TimeSpan.FromMilliseconds(100);

    public async Task<string> AnswerAsync(string message, TaskContext context)
    {
        if (context.Exchange?.JoinedTo is { } joined) return await GetAnswerOfAsync(joined, context);

        // The framework would report the exception of a sleep to the model, as the failure of a function.
        context.TaskHistory.ThrowsToSleep = false;
        var (stop, input) = (context.CancellationToken, context.Exchange?.Input ?? ChatInput.Of(message));
        var (unfinished, later) = await EnterConversationAsync(context);
        var session = context.Session is { } kept ? await agent.DeserializeSessionAsync(kept, cancellationToken: stop) : await agent.CreateSessionAsync(stop);
        IReadOnlyList<ChatMessage> messages = [.. unfinished.Ended, .. input.Messages];
        var files = new ModelFiles(context.Exchange);
        ContextFit? fit = null;
        if (agent.GetService<IChatClient>() is { } client)
        {
            fit = new ContextFit(ContextWindow.Of(client), context);
            if (agent.GetService<InMemoryChatHistoryProvider>() is { } history) await fit.ShortenHistoryAsync(history, session);
        }
        else
        {
            // The requests of such an agent do not pass through the client below.
            messages = await files.LoadAsync(messages);
        }

        var typed = input.ResultSchema is null ? null : new TypedAnswer(input.ResultSchema);
        var chat = input.Options?.Clone() ?? new ChatOptions();
        chat.Tools = await new AgentTools(agents, node).FindAsync(settings.Tools, context);
        chat.ResponseFormat = typed?.Format ?? chat.ResponseFormat;
        var view = new ConversationView(context, unfinished.Paused, later);
        var options = new ChatClientAgentRunOptions(chat)
        {
            ResponseFormat = chat.ResponseFormat,
            ChatClientFactory = model =>
                DurableChatClient.Create(model, context, fit ?? new ContextFit(ContextWindow.Of(model), context), files, view, services, loggers),
        };

        var updates = agent.RunStreamingAsync(messages, session, options, stop);
        var answer = await CollectAsync(updates, files, isJson: chat.ResponseFormat is ChatResponseFormatJson, context);
        context.Session = await agent.SerializeSessionAsync(session, cancellationToken: stop);
        return typed?.Read(answer) ?? answer;
    }

    /// <summary>Passes on the answer as it is written, and returns its text.</summary>
    /// <param name="isJson">Whether only the last message counts, since text before a function call would break the JSON.</param>
    private static async Task<string> CollectAsync(IAsyncEnumerable<AgentResponseUpdate> updates, ModelFiles files, bool isJson, TaskContext context)
    {
        var (answer, sent, sentAt, lastMessage, lastStart, hasFile) = (new StringBuilder(), 0, 0L, (string?)null, 0, false);
        await foreach (var update in updates)
        {
            await files.StoreAsync(update.Contents);
            if (context.Exchange is { } exchange) await exchange.AddAsync(update.MessageId, update.Role, update.Contents);
            if (update.Role == ChatRole.User) continue;

            hasFile |= update.Contents.Any(MessageFiles.IsStored);
            if (update.Text == "") continue;

            // The text after a function call begins a new paragraph.
            if (answer.Length > 0 && update.MessageId != lastMessage) lastStart = answer.Append("\n\n").Length;
            lastMessage = update.MessageId;
            answer.Append(update.Text);
            if (Stopwatch.GetElapsedTime(sentAt) > PartInterval) await SendAsync();
        }

        if (answer.Length == 0 && !hasFile) throw ModelFailure.Temporary("its answer was empty");
        await SendAsync();
        return isJson ? answer.ToString(lastStart, answer.Length - lastStart) : answer.ToString();

        async ValueTask SendAsync()
        {
            if (sent < answer.Length && context.Exchange?.PublishesParts != true) await context.PartialAsync(answer.ToString(sent, answer.Length - sent));
            (sent, sentAt) = (answer.Length, Stopwatch.GetTimestamp());
        }
    }

    /// <summary>Returns the exchanges that the session lacks, and the later messages if they steer this one.</summary>
    private async Task<(UnfinishedExchanges Unfinished, LaterMessages? Later)> EnterConversationAsync(TaskContext context)
    {
        if (context.Exchange is not { } exchange || !AgentId.IsConversation(context.AgentId)) return (new UnfinishedExchanges([], []), null);

        // A conversation takes one turn at a time, so one that waits for days must make room.
        context.TaskHistory.SleepsWhilePaused = true;
        var later = new LaterMessages(exchange, context.CancellationToken);
        if (settings.OnNewMessage == NewMessageBehavior.Replace) _ = ReplaceAsync(later, exchange);

        var unfinished = await Retry.WhileUnavailableAsync(
            () => UnfinishedExchanges.ReadAsync(exchange, context.History, context.CancellationToken), context.CancellationToken);
        return (unfinished, settings.OnNewMessage == NewMessageBehavior.Steer ? later : null);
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
            return ChatInput.TextOf(await context.Exchange!.Services.Payloads.Patient.ReadAsync(turn.Output, context.CancellationToken));

        var earlier = await tasks.GetAsync(taskId, context.CancellationToken);
        return ExchangeServices.StateOf(earlier) == ExchangeState.Failed ? throw new PermanentTaskException(earlier.Problem.Code, earlier.Problem.Message) : "";
    }
}
