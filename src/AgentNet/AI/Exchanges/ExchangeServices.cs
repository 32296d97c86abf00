using AgentNet.Agents;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Streaming;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;

namespace AgentNet.AI.Exchanges;

/// <summary>What readers and writers of exchanges share. An exchange is a task, and its entries in the transcript of its conversation.</summary>
internal sealed class ExchangeServices(TranscriptStore store, MessageFiles files, TaskClient tasks, TurnReader turns, PayloadStore payloads, LiveAnswers live)
{
    /// <summary>Ends the id of a message that a keyed member begins anew.</summary>
    public const string RepeatedMessage = "-again";

    public TranscriptStore Store => store;

    public MessageFiles Files => files;

    public TaskClient Tasks => tasks;

    public PayloadStore Payloads => payloads;

    public LiveAnswers Live => live;

    /// <summary>The last turn of the coordinator, if this node knows it without asking.</summary>
    public long? KnownTurn => turns.Results?.LastTurn is > 0 and { } known ? known : null;

    /// <summary>Returns what the entries and files of an exchange are stored with: its conversation, or else its task.</summary>
    public static string OwnerOf(TaskRequest task) =>
        AgentId.IsConversation(task.Agent) ? Tenant.Current.EnterReceiver(task.Agent) : Tenant.Current.Enter(task.Id);

    /// <summary>The id of a message of an answer. It is known before the message is finished, and is the same in every attempt.</summary>
    public static string MessageIdOf(string taskId, int index) => $"{taskId}-{index}";

    public static ExchangeState StateOf(TaskInfo? task) => task switch
    {
        null or { State: TaskState.Cancelled } => ExchangeState.Stopped,
        { State: TaskState.Completed } => ExchangeState.Completed,
        { EndedAt: > 0 } => ExchangeState.Failed,
        { PausedSince: > 0 } => ExchangeState.Paused,
        _ => ExchangeState.Running,
    };

    /// <summary>Returns the name for people of the state of an exchange whose task is not at hand.</summary>
    public static string NameOf(ExchangeState state) => state switch
    {
        ExchangeState.Running => TaskStateName.Running,
        ExchangeState.Paused => TaskStateName.Waiting,
        ExchangeState.Completed => TaskStateName.Completed,
        ExchangeState.Stopped => TaskStateName.Cancelled,
        _ => TaskStateName.Failed,
    };

    /// <summary>Returns a turn of the coordinator that lies before all future events. It need not be the very last one.</summary>
    public async Task<long> GetLastTurnAsync(CancellationToken cancellationToken) =>
        KnownTurn ?? (await turns.GetLastEventIdAsync(cancellationToken)).Turn;

    /// <summary>Adds the input of a task to the transcript, unless it is there. Both the sender and the agent do this, since either may die first.</summary>
    public async Task<TranscriptEntry> BeginAsync(TaskInfo task, ChatInput input, long afterTurn, CancellationToken cancellationToken)
    {
        var first = new TranscriptEntry(input.Messages)
        {
            TaskId = Tenant.Current.Enter(task.Request.Id),
            SentAt = task.SubmittedAt,
            AfterTurn = afterTurn,
            Opening = input.Opening,
            IsOfSubTask = task.Request.ParentId == "" ? null : true,
            Replaces = input.Replaces,
            SharesCalls = input.SharesCalls,
            RequestId = input.RequestId,
        };
        await store.BeginAsync(OwnerOf(task.Request), task.Number, first, cancellationToken);
        return first;
    }

    /// <summary>Returns the tasks of these exchanges by their positions. Those that have expired are missing.</summary>
    public async Task<Dictionary<long, TaskInfo>> FindTasksAsync(IEnumerable<TranscriptEntry> firsts, CancellationToken cancellationToken)
    {
        var query = new FindTasks { Ids = { firsts.Select(first => first.TaskId!) } };
        query.Limit = query.Ids.Count;
        return query.Limit == 0 ? [] : (await tasks.FindAsync(query, cancellationToken)).ToDictionary(task => task.Number);
    }
}
