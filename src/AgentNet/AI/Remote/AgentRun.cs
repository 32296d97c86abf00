using System.Runtime.CompilerServices;
using System.Threading.Channels;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Tenants;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Client;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Remote;

/// <summary>One run of a <see cref="NetworkAgent"/>: a task, or a sub-task of the caller, whose answer arrives as updates.</summary>
internal abstract class AgentRun(string name, TaskRequest request, TaskClient tasks) : ISubTaskFollower
{
    private readonly Channel<AgentResponseUpdate> _updates = Channel.CreateUnbounded<AgentResponseUpdate>();
    private readonly List<AgentResponseUpdate> _draft = [];

    /// <summary>Whether the answer is read while it is written.</summary>
    public required bool IsStreamed { get; init; }

    /// <summary>The task whose sub-task this run is, if any.</summary>
    public required TaskContext? Caller { get; set; }

    public CallOperation? Call { get; set; }

    /// <summary>A method of an earlier release may undo the run in its own way.</summary>
    public bool SharesUndos => Models is { } models && (models.IsHosting || models.Context.Options.Has(Change.KeyedAgentsShareUndos));

    /// <summary>The task of the run. If an earlier attempt of the caller has submitted it, this becomes that attempt's request.</summary>
    public TaskRequest Request { get; private set; } = request;

    /// <summary>What the rules over calls see of the request, if there are any.</summary>
    public JsonElement? Arguments { get; set; }

    protected TaskClient Tasks => tasks;

    /// <summary>Whether this attempt has submitted the task.</summary>
    protected bool IsNew { get; private set; }

    /// <summary>Reads a streamed answer while its task is open.</summary>
    protected Task? Reading { get; private set; }

    protected TaskModels? Models => Caller is { TaskHistory: not null } caller ? caller.Models : null;

    /// <param name="identify">Returns what a replay of the caller recognizes this run by, given its place in the task.</param>
    public async IAsyncEnumerable<AgentResponseUpdate> RunAsync(Func<string, byte[]> identify, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = Caller is null ? RunAloneAsync(end.Token) : CallAsync(Caller, identify, end.Token).WaitAsync(cancellationToken);
        try
        {
            for (var isLast = false; !isLast;)
            {
                await (IsStreamed ? Task.WhenAny(running, _updates.Reader.WaitToReadAsync(CancellationToken.None).AsTask()) : running);
                isLast = running.IsCompleted;
                while (_updates.Reader.TryRead(out var update)) yield return update;
            }

            await running;
        }
        finally
        {
            if (!running.IsCompletedSuccessfully) await end.CancelAsync();
        }
    }

    public async Task<SubmittedTask> SubmitAsync(CancellationToken stop)
    {
        // The earlier request has other ids and times in its messages, so the coordinator would refuse this one.
        if (Caller is { MayHaveRunBefore: true } && await tasks.FindAsync(new FindTasks { Ids = { Request.Id }, Limit = 1 }, stop) is [_])
            return new SubmittedTask { Id = Request.Id, Existing = true };

        var submitted = await SendAsync(stop);
        IsNew = !submitted.Existing;
        return submitted;
    }

    public Task<bool> TryContinueAsync(TaskInfo ended) => KeyedRuns.Of(Caller!).TryContinueAsync(Request, ended);

    public void Begin(string taskId, CancellationToken stop)
    {
        if (IsStreamed) Reading = FollowAsync(taskId, stop);
    }

    public virtual Task CatchUpAsync(CancellationToken stop) => Task.CompletedTask;

    public virtual Task EndAsync(string taskId, TaskEnded ended, CancellationToken stop) => Reading ?? FollowAsync(taskId, stop);

    protected abstract Task<SubmittedTask> SendAsync(CancellationToken stop);

    /// <summary>Writes the updates of the task until it has ended.</summary>
    protected abstract Task ReadAsync(string taskId, CancellationToken stop);

    protected void Write(string messageId, ChatRole role, params IEnumerable<AIContent> contents)
    {
        var update = new AgentResponseUpdate(role, [.. contents]) { AgentId = name, AuthorName = name, MessageId = messageId, ResponseId = Request.Id };
        _draft.Add(update);
        _updates.Writer.TryWrite(update);
    }

    protected void WriteCutOff(string messageId) => _updates.Writer.TryWrite(new AgentResponseUpdate
    {
        AgentId = name, AuthorName = name, MessageId = messageId, ResponseId = Request.Id, FinishReason = ChatFinishReason.Length,
    });

    /// <summary>Makes the updates so far final.</summary>
    protected void Commit() => _draft.Clear();

    /// <summary>
    /// Empties the text of an attempt that has died. Agent Framework cannot take updates back, but joins them only at the end of a run. So a team
    /// passes on only the final answer, which is also what its replay gets.
    /// </summary>
    /// <param name="messageId">The message with which the answer starts again.</param>
    protected void Retract(string messageId)
    {
        foreach (var update in _draft)
        {
            update.MessageId = messageId;
            update.Contents = [.. update.Contents.Where(content => content is not (TextContent or TextReasoningContent))];
        }
    }

    private static AgentNetException FailureOf(TaskEnded ended, Exception? cause = null) =>
        new(ended.Problem ?? new Problem("cancelled", "The task was cancelled."), cause);

    private async Task RunAloneAsync(CancellationToken stop)
    {
        var id = Request.Id = NewTaskId.Create();
        Request.HasNewId = true;
        await SubmitAsync(stop);
        Begin(id, stop);
        var ended = await tasks.WaitAsync(id, isOpen: true, stop);

        // What the agent has written before it failed still arrives.
        if (Reading is not null) await Reading;
        if (ended.State != TaskState.Completed) throw FailureOf(ended);
        await EndAsync(id, ended, stop);
    }

    /// <summary>Finishes a run that its task has not awaited. The end of that task has cancelled its sub-task.</summary>
    private async Task OutliveAsync(TaskContext caller, CancellationToken stop)
    {
        Caller = null;
        if (await tasks.WaitAsync(caller.TaskId, isOpen: false, stop) is { State: not TaskState.Completed } failed) throw FailureOf(failed);

        var begun = Request.Id == "" ? [] : await tasks.FindAsync(new FindTasks { Ids = { Request.Id }, Limit = 1 }, stop);
        Reading = null;
        Retract($"{Request.Id}-alone");
        if (begun is [{ State: TaskState.Completed } completed])
        {
            await EndAsync(Request.Id, completed.ToEnded(), stop);
            return;
        }

        // Only a model's history tells what is done. Other code finishes by itself, unless it watches its token.
        if (begun is [{ AttemptCount: > 0 } stopped])
        {
            if (stopped.State != TaskState.Cancelled || !ChatInput.Is(Request.Input)) throw FailureOf(stopped.ToEnded());
            Request.RetryOf.Insert(0, Request.Id);
        }

        Request.ParentId = "";
        Request.ParentPool = "";
        Request.RetryFrom = "";
        Tenant.Current.PassOn(Way.KeyedAgent)?.ApplyTo(Request);
        await RunAloneAsync(stop);
    }

    private async Task CallAsync(TaskContext caller, Func<string, byte[]> identify, CancellationToken stop)
    {
        var runs = KeyedRuns.Of(caller);
        runs.NoteBegin();
        try
        {
            Models?.ThrowIfFailed();
            var identity = identify(Models is null ? "" : StepScope.NameOf(caller));
            await caller.FollowCallAsync(Request, identity, Arguments, this);
            runs.NoteEnd(this, Tenant.Current.Enter(Call?.Record!.End!.TaskId ?? Request.Id), failure: null);
        }
        catch (Exception) when (runs is { HasReturned: true, AreIndependent: true })
        {
            await OutliveAsync(caller, stop);
        }
        catch (TaskSleepsException sleep)
        {
            Models?.Fail(sleep);
            throw;
        }
        catch (AgentNetException refused) when (refused.Code == Problem.NotAllowed)
        {
            FailIfHidden(refused);
            throw;
        }
        catch (SubTaskException failed)
        {
            await caller.Turn.HaltIfEndedAsync();

            // The team's transcript gets what the member has done before it failed.
            if (Reading is not null && caller.Exchange is not null) await Reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            var failure = FailureOf(failed.Outcome, failed);
            runs.NoteEnd(this, Tenant.Current.Enter(Call?.Record!.End?.TaskId ?? Request.Id), failure);
            FailIfHidden(failure);
            throw failure;
        }
    }

    /// <summary>A model learns that its tool has failed, as it does for a capability. A workflow would hide the failure.</summary>
    private void FailIfHidden(AgentNetException failure)
    {
        Models?.NoteFailure(failure, isOfAgent: false);
        if (Models?.Host?.FindMember(AIAgent.CurrentRunContext!.Agent) is { FailsInSilence: true }) Models.Fail(failure);
    }

    private async Task FollowAsync(string taskId, CancellationToken stop)
    {
        // The caller waits for the task, and not for these events.
        WaitObserver.Current = null;
        if (!IsNew) Request = (await Retry.WhileUnavailableAsync(() => tasks.GetAsync(taskId, stop), stop)).Request;
        await ReadAsync(taskId, stop);
    }
}
