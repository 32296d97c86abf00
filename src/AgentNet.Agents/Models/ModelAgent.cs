using System.Diagnostics;
using System.Text;
using AgentNet.Agents;
using AgentNet.ReadyAgents.Models.Servers;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Lets an agent of Microsoft Agent Framework answer one text, or take one turn in a conversation.</summary>
internal sealed class ModelAgent(AIAgent agent, string[] tools, AgentClient agents, AgentNetOptions node, ILoggerFactory loggers)
{
    // Parts of an answer are sent no more often than this, since each is an event that is stored.
    private static readonly TimeSpan PartInterval = TimeSpan.FromMilliseconds(100);

    public async Task<string> AnswerAsync(string message, TaskContext context)
    {
        // The framework would report the exception of a sleep to the model, as the failure of a function.
        context.TaskHistory.ThrowsToSleep = false;
        var stop = context.CancellationToken;
        var session = context.Session is { } kept ? await agent.DeserializeSessionAsync(kept, cancellationToken: stop) : await agent.CreateSessionAsync(stop);
        ContextFit? fit = null;
        if (agent.GetService<IChatClient>() is { } client)
        {
            fit = new ContextFit(ContextWindow.Of(client), context);
            if (agent.GetService<InMemoryChatHistoryProvider>() is { } history) await fit.ShortenHistoryAsync(history, session);
        }

        var options = new ChatClientAgentRunOptions(new ChatOptions { Tools = await new AgentTools(agents, node).FindAsync(tools, context) })
        {
            ChatClientFactory = model => DurableChatClient.Create(model, context, fit ?? new ContextFit(ContextWindow.Of(model), context), loggers),
        };

        var (answer, sent, sentAt, lastMessage) = (new StringBuilder(), 0, 0L, (string?)null);
        await foreach (var update in agent.RunStreamingAsync(message, session, options, stop))
        {
            if (update.Text == "") continue;

            // The text after a function call begins a new paragraph.
            if (answer.Length > 0 && update.MessageId != lastMessage) answer.Append("\n\n");
            lastMessage = update.MessageId;
            answer.Append(update.Text);
            if (Stopwatch.GetElapsedTime(sentAt) > PartInterval) await SendAsync();
        }

        if (answer.Length == 0) throw ModelFailure.Temporary("its answer was empty");
        await SendAsync();
        context.Session = await agent.SerializeSessionAsync(session, cancellationToken: stop);
        return answer.ToString();

        async ValueTask SendAsync()
        {
            if (sent < answer.Length) await context.PartialAsync(answer.ToString(sent, answer.Length - sent));
            (sent, sentAt) = (answer.Length, Stopwatch.GetTimestamp());
        }
    }
}
