using AgentNet.Agents;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.AI.Inspection;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;

namespace AgentNet.AI.Exchanges;

/// <summary>What an attempt has of its conversation and its exchange. All parts are null for a task that answers no messages.</summary>
internal sealed class TurnState(TaskContext context)
{
    /// <summary>The input, if it consists of messages.</summary>
    public ChatInput? Sent { get; set; }

    /// <summary>Set if the input consists of messages, or an agent with a language model takes a turn in a conversation.</summary>
    public ExchangeWriter? Exchange { get; set; }

    /// <summary>Set if an agent with a language model keeps its messages in the <see cref="ConversationLog"/>.</summary>
    public SessionMessages? Log { get; set; }

    /// <summary>Set if the exchange, or that of its caller, replaces another one.</summary>
    public ReplacedCalls? ReplacedCalls { get; set; }

    public UpdateEffects Update { get; } = new();

    /// <summary>Whether the history of the context lacks the newest turn, since its exchange was replaced.</summary>
    public bool IsRewound { get; private set; }

    /// <summary>Adds finished calls to the <see cref="ReplacedCalls"/>. They win over equal ones that are there.</summary>
    public void AddReplacedCalls(Dictionary<string, string> results)
    {
        if (results.Count == 0) return;

        foreach (var (key, value) in ReplacedCalls?.Results.AsEnumerable() ?? []) results.TryAdd(key, value);
        ReplacedCalls = new ReplacedCalls(results);
    }

    /// <summary>Does not return if the task of the exchange has ended.</summary>
    public Task HaltIfEndedAsync() => Exchange?.HaltIfEndedAsync() ?? Task.CompletedTask;

    /// <summary>Goes back to the history and the session with which the last turn began. False if an earlier release has deleted that session.</summary>
    public async Task<bool> TryRewindAsync()
    {
        ConversationTurn[] earlier = [.. context.History.Take(context.History.CountContinued(context.History.Count - 1))];

        // Turns in which the agent has written first store neither a session nor a position.
        if (earlier is [.., { Session: null }] && earlier.Any(turn => turn.LastPosition > 0)) return false;

        try
        {
            context.Session = earlier is [.., { Session: { } session }] ? JsonElement.Parse((await context.ReadContentAsync(session)).Span) : null;
        }
        catch (PermanentTaskException deleted) when (deleted.Code == "payload-missing")
        {
            return false;
        }

        context.History = earlier;
        return IsRewound = true;
    }
}

internal static class TurnStateAccess
{
    extension(TaskContext context)
    {
        public TurnState Turn => context.FindOrAdd(static owner => new TurnState((TaskContext)owner));

        /// <inheritdoc cref="TurnState.Exchange"/>
        public ExchangeWriter? Exchange => context.Find<TurnState>()?.Exchange;

        public ITranscript Transcript => context.Exchange ?? (ITranscript)NoTranscript.Instance;

        /// <inheritdoc cref="TurnState.Log"/>
        public SessionMessages? Log => context.Find<TurnState>()?.Log;
    }
}
