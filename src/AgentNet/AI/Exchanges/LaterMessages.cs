using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>The messages that arrive in a conversation while its agent answers. They wait as tasks, through whatever door they have come.</summary>
internal sealed class LaterMessages(ExchangeWriter own, CancellationToken stop)
{
    private const int MaxWaiting = 100;

    private readonly ExchangeServices _exchanges = own.Services;
    private readonly TaskRequest _request = own.Info.Request;

    /// <summary>Cancels the exchange as soon as a later message waits. One that has paused goes on, since a person may have approved its work.</summary>
    public async Task StopForNextAsync()
    {
        if (_request.ParentId != "" || own.Info.WaitedForPerson > 0) return;

        // The agent works meanwhile, so a test network must not take this for its wait.
        WaitObserver.Current = null;
        var now = await _exchanges.GetLastTurnAsync(own.Ended);
        if (await TryStopAsync()) return;
        await foreach (var _ in _exchanges.Tasks.FollowSubmissionsAsync(own.Owner, now, own.Ended))
            if (await TryStopAsync()) return;
    }

    /// <summary>Returns the waiting messages that can join the exchange, oldest first. None may get more rights by that, or lose its options.</summary>
    public async Task<List<Steering>> FindAsync(IReadOnlySet<string> taken)
    {
        List<Steering> found = [];
        if (_request.ParentId != "" || own.Info.IsUndoing) return found;

        foreach (var task in (await FindWaitingAsync()).Where(task => !taken.Contains(task.Request.Id)))
        {
            if (!HasSameRights(task.Request) || task.Request.UsesResults || task.Untrusted is not null) break;

            var input = await ChatInput.ReadAsync(task.Request.Input, _exchanges.Payloads.Patient, stop);
            if (input is not { Options: null, ResultSchema: null, Replaces: null, ReplacedCalls: null, Messages: [var message] }) break;
            if (message.Role != ChatRole.User) break;
            found.Add(new Steering(task.Request.Id, task.Number, task.SubmittedAt, message));
        }

        return found;
    }

    /// <summary>Completes the exchange of a message that has joined this one. Its task ends when it has its turn.</summary>
    public Task JoinAsync(Steering steering) => Retry.WhileUnavailableAsync(
        async () =>
        {
            var first = new TranscriptEntry([steering.Message]) { TaskId = steering.TaskId, SentAt = steering.SentAt };
            await _exchanges.Store.BeginAsync(own.Owner, steering.Position, first, stop);
            var last = new TranscriptEntry([]) { IsLast = true, JoinedTo = Tenant.Current.Enter(_request.Id) };
            await _exchanges.Store.AddAsync(own.Owner, steering.Position, 1, last, stop);
        },
        stop);

    private bool HasSameRights(TaskRequest other) =>
        other.Person == _request.Person && other.Region == _request.Region && Equals(other.Only, _request.Only) && Equals(other.May, _request.May);

    private async Task<bool> TryStopAsync()
    {
        if (await FindWaitingAsync() is []) return false;
        if (await _exchanges.Tasks.GetAsync(_request.Id, own.Ended) is { PausedSince: 0, WaitedForPerson: 0 })
            await _exchanges.Tasks.CancelAsync(new CancelTasks { TaskId = _request.Id, Reason = "A later message has replaced it." }, own.Ended);
        return true;
    }

    private async Task<List<TaskInfo>> FindWaitingAsync()
    {
        var query = new FindTasks { Agent = own.Owner, Capability = _request.Capability, States = { TaskState.Pending }, Limit = MaxWaiting };
        var found = await Retry.WhileUnavailableAsync(() => _exchanges.Tasks.AskAsync<TasksFound>(query, stop), stop);
        var waiting = found.Tasks.Where(task => task.Number > own.Info.Number && task is { AttemptCount: 0, AsleepSince: 0, Request.ParentId: "" })
            .Where(task => !ChatInput.IsOpening(task.Request.Input));
        return [.. waiting.OrderBy(task => task.Number)];
    }

    /// <summary>A message that joins a running exchange.</summary>
    public sealed record Steering(string TaskId, long Position, long SentAt, ChatMessage Message);
}
