using System.Collections.Concurrent;
using System.Text.Json;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Tests.History;

/// <summary>One task of a <see cref="HistoryNode"/>, with the effects of its calls and steps.</summary>
internal sealed class Scenario(HistoryNode node, string id, Func<TaskContext, Scenario, Task<object?>> method)
{
    public static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private int _runs;

    public string Id => id;

    /// <summary>The task that the methods below are about: the first one, or its newest retry.</summary>
    public string TaskId { get => field ?? id; private set; }

    /// <summary>How often the method has begun.</summary>
    public int Runs => _runs;

    /// <summary>Tests set this to stand for an update of the program.</summary>
    public bool IsUpdated { get; set; }

    public int Round { get; private set; }

    public ConcurrentQueue<string> Effects { get; } = [];

    /// <summary>What sub-tasks do after their effect.</summary>
    public Func<string, TaskContext, Task<string>> Worker { get; set; } = (what, _) => Task.FromResult($"{what} done");

    public Task<object?> RunAsync(HistoryNode.Order order, TaskContext context)
    {
        Interlocked.Increment(ref _runs);
        Round = order.Round;
        if (IsUpdated) context.TaskHistory.Replay.Build++;
        return method(context, this);
    }

    public Task<string> WorkAsync(string what, TaskContext context)
    {
        Effects.Enqueue(what);
        return Worker(what, context);
    }

    public HistoryNode.Job Job(string what, object? data = null) => new(id, what, data is null ? null : JsonSerializer.SerializeToElement(data));

    public Task<string> CallAsync(TaskContext context, string what, object? data = null) => context.CallAsync<string>("work", Job(what, data), task => task.MaxRetries = 0);

    /// <summary>An effect inside a step.</summary>
    public Task<string> DoAsync(string what)
    {
        Effects.Enqueue(what);
        return Task.FromResult($"{what} done");
    }

    /// <summary>Sleeps until the test calls <see cref="WakeAsync"/>.</summary>
    public Task SleepAsync(TaskContext context) => context.WaitForAsync("wake", id);

    /// <summary>Ends the attempt as the death of its process would.</summary>
    public static Task CrashAsync(TaskContext context)
    {
        context.TaskHistory.Abandon();
        return new TaskCompletionSource().Task;
    }

    public Task<TaskInfo> GetAsync() => node.Tasks.GetAsync(TaskId);

    public async Task<TaskInfo> UntilAsync(Func<TaskInfo, bool> holds)
    {
        var task = await Wait.UntilAsync(GetAsync, task => holds(task) || task.EndedAt > 0);
        holds(task).ShouldBeTrue($"{task}, after {string.Join(", ", Effects)}");
        return task;
    }

    public Task<TaskInfo> UntilAsleepAsync() => UntilAsync(task => task is { AsleepSince: > 0, IsHeld: false });

    /// <summary>Returns the reason.</summary>
    public async Task<string> UntilHeldAsync() => (await UntilAsync(task => task.IsHeld)).Problem.Message;

    /// <summary>Waits until the task is in <see cref="SleepAsync"/>, and wakes it.</summary>
    public async Task WakeAsync(bool update = false)
    {
        var attempts = (await UntilAsync(task => task.AwaitedSignals.Contains($"wake/{id}"))).AttemptCount;
        IsUpdated |= update;
        await SignalAsync("wake");
        await UntilAsync(task => task.AttemptCount > attempts);
    }

    public Task SignalAsync(string name, object? content = null) => node.Signals.SendAsync(name, id, content);

    /// <summary>Lets a held task go on.</summary>
    public async Task ReleaseAsync(bool? reuse = null)
    {
        var attempts = (await UntilAsync(task => task.IsHeld)).AttemptCount;
        if (reuse is not null) await node.Network.Get<HistoryStore>().DecideAsync(Tenant.Current.Enter(TaskId), reuse.Value, default);
        await node.Tasks.StartAsync(TaskId);
        await UntilAsync(task => task.AttemptCount > attempts);
    }

    /// <summary>Waits until the task has ended, and submits its retry. The program of a failed one is updated before.</summary>
    public async Task RetryAsync(string from = "", TaskState state = TaskState.Failed)
    {
        var failed = await UntilAsync(task => task.State == state);
        IsUpdated |= state == TaskState.Failed;
        var retry = new TaskRequest(failed.Request) { Id = $"{id}.retry-{failed.Request.RetryOf.Count + 1}", RetryFrom = from };
        retry.RetryOf.Insert(0, TaskId);
        TaskId = (await node.Tasks.SubmitAsync(retry)).Id;
    }

    public async Task<string?> ResultAsync()
    {
        var task = await UntilAsync(task => task.State == TaskState.Completed);
        return (await node.Tasks.ReadAsync<JsonElement?>(task.Result))?.ToString();
    }

    /// <summary>Returns the codes and messages of the warnings in the timeline.</summary>
    public async Task<List<string>> GetWarningsAsync() =>
        [.. (await GetAsync()).Steps.Where(step => TaskStep.FindWarningCode(step.Name) is not null).Select(step => $"{TaskStep.FindWarningCode(step.Name)}: {step.What}").Distinct()];

    /// <summary>Checks that the task completes with these effects and without a warning.</summary>
    public async Task<string?> ShouldCompleteAsync(params string[] effects)
    {
        var result = await ResultAsync();
        Effects.ShouldBe(effects);
        (await GetWarningsAsync()).ShouldBeEmpty();
        return result;
    }
}
