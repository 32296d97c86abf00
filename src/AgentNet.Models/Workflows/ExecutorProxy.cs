using System.Reflection;
using System.Runtime.ExceptionServices;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Agents.AI.Workflows.Checkpointing;

namespace AgentNet.Models.Workflows;

/// <summary>Stands in for an executor during one run, and hands it its messages in the same order in each attempt.</summary>
internal abstract class ExecutorProxy : Executor, IAsyncDisposable
{
    /// <summary>Whether the run on this thread keeps track of its progress in another way.</summary>
    public static readonly AsyncLocal<bool> IsBypassed = new();

    private static readonly MethodInfo AddRouteMethod = typeof(ExecutorProxy).GetMethod(nameof(AddRoute), FrameworkMembers.AnyInstance)!;

    private readonly List<(object Message, string Fingerprint, IWorkflowContext Flow)> _arrived = [];
    private readonly string _name;
    private string? _expected;
    private int _count;

    /// <param name="name">Unique in the task, and the same in each attempt.</param>
    protected ExecutorProxy(Executor inner, TaskContext task, string name)
        : base(inner.Id, new StatefulExecutorOptions { AutoSendMessageHandlerResultObject = false, AutoYieldOutputHandlerResultObject = false })
    {
        Inner = inner;
        Context = task;
        _name = name;
        foreach (var (key, callback) in RestoringCallbacks)
        {
            if (key is null) RegisterCheckpointRestoringCallback(callback);
            else RegisterCheckpointRestoringCallback(key, callback);
        }
    }

    protected Executor Inner { get; }

    protected TaskContext Context { get; }

    /// <summary>The name of the executor with the number of its current or last message.</summary>
    protected string Position => $"{_name} {_count}";

    protected IEnumerable<(object? Key, Func<IWorkflowContext, CancellationToken, ValueTask> Callback)> RestoringCallbacks =>
        FrameworkMembers.RestoringCallbacks.Call<IEnumerable<(object?, Func<IWorkflowContext, CancellationToken, ValueTask>)>>(Inner);

    /// <summary>Whether a message has failed, which ends the run.</summary>
    protected bool HasFailed { get; private set; }

    public async ValueTask DisposeAsync()
    {
        if (Inner is IAsyncDisposable disposable) await disposable.DisposeAsync();
        else (Inner as IDisposable)?.Dispose();
    }

    protected abstract Task<object?> HandleAsync(object message, IWorkflowContext flow, CancellationToken stop);

    protected async Task<object?> InvokeAsync(object message, IWorkflowContext flow, CancellationToken stop)
    {
        try
        {
            return await Inner.ExecuteCoreAsync(message, new TypeId(message.GetType()), flow, stop);
        }
        catch (TargetInvocationException wrapped) when (wrapped.InnerException is { } cause)
        {
            ExceptionDispatchInfo.Throw(cause);
            throw;
        }
    }

    protected override ProtocolBuilder ConfigureProtocol(ProtocolBuilder protocolBuilder)
    {
        var protocol = Inner.DescribeProtocol();
        foreach (var type in protocol.Accepts) AddRouteMethod.MakeGenericMethod(type).Invoke(this, [protocolBuilder.RouteBuilder]);
        if (protocol.AcceptsAll) protocolBuilder.RouteBuilder.AddCatchAll<object?>((message, flow, stop) => ReceiveAsync(message, flow, stop));
        return protocolBuilder.SendsMessageTypes(protocol.Sends).YieldsOutputTypes(protocol.Yields);
    }

    protected override ValueTask OnCheckpointingAsync(IWorkflowContext context, CancellationToken cancellationToken = default) =>
        FrameworkMembers.Checkpointing.Call<ValueTask>(Inner, context, cancellationToken);

    protected override ValueTask OnCheckpointRestoredAsync(IWorkflowContext context, CancellationToken cancellationToken = default) =>
        FrameworkMembers.CheckpointRestored.Call<ValueTask>(Inner, context, cancellationToken);

    /// <summary>An expected message that has not come by now has changed, for example in an update. The oldest one takes its place.</summary>
    protected override async ValueTask OnMessageDeliveryFinishedAsync(IWorkflowContext context, CancellationToken cancellationToken = default)
    {
        while (_arrived.Count > 0 && !HasFailed) await TakeAsync(Math.Max(0, FindExpected()), cancellationToken);
    }

    private void AddRoute<T>(RouteBuilder routes) => routes.AddHandler<T, object?>((message, flow, stop) => ReceiveAsync(message!, flow, stop));

    /// <summary>The messages of parallel senders come in any order, so one that is too early for the replay waits for the others.</summary>
    private async ValueTask<object?> ReceiveAsync(object message, IWorkflowContext flow, CancellationToken stop)
    {
        _arrived.Add((message, Fingerprint.Of(message), flow));
        return FindExpected() is >= 0 and var index ? await TakeAsync(index, stop) : null;
    }

    private int FindExpected()
    {
        _expected ??= Context.TaskHistory.GetValue($"message of {_name} {_count + 1}", _arrived[0].Fingerprint);
        return _arrived.FindIndex(arrived => arrived.Fingerprint == _expected);
    }

    private async Task<object?> TakeAsync(int index, CancellationToken stop)
    {
        var (message, _, flow) = _arrived[index];
        _arrived.RemoveAt(index);
        _expected = null;
        _count++;
        try
        {
            return await HandleAsync(message, flow, stop);
        }
        catch (Exception)
        {
            HasFailed = true;
            throw;
        }
    }
}
