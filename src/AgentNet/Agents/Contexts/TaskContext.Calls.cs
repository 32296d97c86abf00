using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet;

/// <summary>Sub-tasks.</summary>
public sealed partial class TaskContext
{
    private Dictionary<string, int>? _calls;

    /// <summary>Runs a sub-task and waits for its result. When the method runs again, a call with the same input gets the same result.</summary>
    /// <exception cref="SubTaskException">The sub-task was not completed.</exception>
    /// <example><code>
    /// var receipt = await context.CallAsync&lt;string>("charge", new { Order = 17, Amount = 25m });
    /// </code></example>
    [OverloadResolutionPriority(1)]
    public Task<TResult> CallAsync<TResult>(string capability, object? input, Action<TaskRequest>? configure = null) =>
        RunCallAsync<TResult>(capability, input, key: null, configure);

    /// <summary>Runs a sub-task and waits for its result. When the method runs again, a call with the same key gets the same result.</summary>
    /// <param name="key">Tells this call from the others of the same capability, such as the id of an order. The input may then differ from run to run.</param>
    /// <exception cref="SubTaskException">The sub-task was not completed.</exception>
    public Task<TResult> CallAsync<TResult>(string capability, object? input, string key, Action<TaskRequest>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        return RunCallAsync<TResult>(capability, input, key, configure);
    }

    /// <summary>Runs a sub-task with options, and waits for its result. When the method runs again, the same call gets the same result.</summary>
    /// <param name="key">Tells this call from the others of the same capability, such as the id of an order. The input may then differ from run to run.</param>
    /// <exception cref="SubTaskException">The sub-task was not completed.</exception>
    [OverloadResolutionPriority(-1)]
    public Task<TResult> CallAsync<TResult>(string capability, object? input, TaskCallOptions? options, string? key = null) =>
        RunCallAsync<TResult>(capability, input, key, options is null ? null : options.ApplyTo);

    /// <summary>Runs a sub-task for a model.</summary>
    /// <param name="member">The member of a team whose model makes the call, or "".</param>
    /// <param name="created">Gets the operation before it begins.</param>
    internal Task<JsonElement> CallToolAsync(string capability, object? input, string member, Action<CallOperation> created) =>
        RunCallAsync<JsonElement>(capability, input, key: null, configure: null, created: created, member: member);

    /// <summary>Awaits a call that an earlier attempt has begun, and that the code no longer makes.</summary>
    internal async Task<T> FinishCallAsync<T>(RecordedOperation call, TaskInfo subTask)
    {
        using var scope = Tenant.Current.IsRestricted ? Tenant.UseFor(_run.Task) : null;
        using var judgedBefore = WorkGuard.Use(null);
        return (T)(await TaskHistory.RunAsync(await TaskHistory.RestoreCallAsync(call, subTask, typeof(T))))!;
    }

    /// <summary>Runs a sub-task whose request differs from attempt to attempt. This also works in a method without a history.</summary>
    /// <param name="identity">The JSON by which the call is recognized, instead of its input.</param>
    /// <param name="arguments">What the rules over calls see of it.</param>
    /// <exception cref="SubTaskException">The sub-task was not completed.</exception>
    internal async Task FollowCallAsync(TaskRequest request, byte[] identity, JsonElement? arguments, ISubTaskFollower follower)
    {
        var hash = HashOf($"run {request.Capability}", identity);
        (request.ParentId, request.Person) = (TaskId, _run.Task.Person);
        request.TraceParent = Activity.Current?.Id ?? _run.Task.TraceParent;
        using var scope = Tenant.Current.IsRestricted ? Tenant.UseFor(_run.Task) : null;
        if (TaskHistory is not null)
        {
            using var judgedByCall = WorkGuard.Use(null);
            await TaskHistory.RunAsync(follower.Call = new CallOperation(request, hash, hasKey: false, hasOwnId: false, typeof(JsonElement), follower)
            {
                Input = identity, Arguments = arguments, SharesUndos = follower.SharesUndos,
                Rules = JudgeOf(request, member: null), RulesAfterYes = Gate?.FindJudgeOfApproved(member: null),
            });
            return;
        }

        request.Id = TaskIds.OfCall(TaskId, hash, Count(hash));
        TaskInfo? existing;
        do
        {
            var submitted = await Retry.WhileUnavailableAsync(() => follower.SubmitAsync(CancellationToken), CancellationToken);
            existing = submitted.Existing ? await _tasks.GetAsync(request.Id, CancellationToken) : null;
        }
        while (existing is { EndedAt: > 0 } && await follower.TryContinueAsync(existing));

        var id = request.Id;
        follower.Begin(id, CancellationToken);
        var ended = existing is { EndedAt: > 0 } ? existing.ToEnded() : await _tasks.WaitAsync(id, isOpen: true, CancellationToken);
        await UntrustedMark.AddAsync(ended.Untrusted, CancellationToken);
        if (ended.State != TaskState.Completed) throw new SubTaskException(id, request.Capability, ended);
        await follower.EndAsync(id, ended, CancellationToken);
    }

    /// <param name="inputType">The declared type of the input of a typed call; null for any other call.</param>
    /// <param name="created">Gets the operation before it begins.</param>
    /// <param name="member">Null if code makes the call, and not a model.</param>
    private Task<TResult> RunCallAsync<TResult>(
        string capability, object? input, string? key, Action<TaskRequest>? configure, Type? inputType = null, string addressee = "",
        Action<CallOperation>? created = null, string? member = null) =>
        Watch(capability, BeginCallAsync<TResult>(capability, input, key, configure, inputType, addressee, created, member));

    private Task<T> Watch<T>(string name, Task<T> returned) => TaskHistory?.Watch(name, returned) ?? returned;

    private async Task<TResult> BeginCallAsync<TResult>(
        string capability, object? input, string? key, Action<TaskRequest>? configure, Type? inputType, string addressee,
        Action<CallOperation>? created, string? member)
    {
        if (key is not null) ArgumentException.ThrowIfNullOrEmpty(key);
        var content = JsonSerializer.SerializeToUtf8Bytes(input, inputType ?? typeof(object), AgentJson.Options);

        // No JSON begins with "key", so a key never stands for an input.
        var hash = HashOf(addressee == "" ? capability : $"{capability} {addressee}", key is null ? content : Encoding.UTF8.GetBytes($"key {key}"));
        var id = configure is null ? "" : TaskIds.OfCall(TaskId, hash, Count(hash));
        var request = new TaskRequest
        {
            Id = id,
            Capability = capability,
            Input = PayloadStore.ToInline(content),
            ParentId = TaskId,
            Addressee = addressee,
            TraceParent = Activity.Current?.Id ?? _run.Task.TraceParent,
        };
        configure?.Invoke(request);
        if (request.Person == "") request.Person = _run.Task.Person;
        await CheckAsync(request.Capability);
        Limit(request);

        var hasOwnId = request.Id != id && request.Id != "";
        var call = new CallOperation(request, hash, hasKey: key is not null, hasOwnId, typeof(TResult))
        {
            Input = content, IsTyped = inputType is not null, Rules = JudgeOf(request, member), RulesAfterYes = Gate?.FindJudgeOfApproved(member),
        };
        created?.Invoke(call);

        // The agent's code may act as a person, who could not submit a sub-task.
        using var scope = Tenant.Current.IsRestricted ? Tenant.UseFor(_run.Task) : null;
        using var judgedByCall = WorkGuard.Use(null);
        return (TResult)(await TaskHistory.RunAsync(call))!;
    }

    /// <summary>Each round of a task that starts over has its own sub-tasks.</summary>
    private string HashOf(string call, byte[] content) =>
        TaskIds.Hash([.. Encoding.UTF8.GetBytes(TaskHistory?.Round is { } round ? $"{round.Number} {call}" : call), 0, .. content]);

    /// <summary>Returns 1 for the first of several equal calls, 2 for the second, and so on.</summary>
    private int Count(string hash)
    {
        lock (_lock)
        {
            _calls ??= [];
            return _calls[hash] = _calls.GetValueOrDefault(hash) + 1;
        }
    }
}
