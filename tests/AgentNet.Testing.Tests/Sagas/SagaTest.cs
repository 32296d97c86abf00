using System.Collections.Concurrent;
using AgentNet.Messages;
using AgentNet.Retries;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Sagas;

/// <summary>A network whose capability "run" is a saga. Its effects are words in a list, and that of an undo begins with a minus.</summary>
public abstract class SagaTest : IAsyncLifetime
{
    private readonly ConcurrentQueue<string> _effects = [];
    private uint _build;

    protected TestNetwork Network { get; private set; } = null!;

    protected RetryClient Retries => Network.Services.GetRequiredService<RetryClient>();

    protected string Effects => string.Join(' ', _effects);

    /// <summary>The code of "run". A test replaces it to update the program.</summary>
    protected Func<TaskContext, Task> Method
    {
        get;
        set
        {
            field = value;
            _build++;
        }
    } = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (Network is not null) await Network.DisposeAsync();
    }

    protected async Task<TestTask<string>> StartAsync(
        Func<TaskContext, Task> method, Action<TaskRequest>? configure = null, Action<AgentNetBuilder>? more = null, string defaults = TestDefaults.Newest)
    {
        Method = method;
        await StartNetworkAsync(
            net =>
            {
                net.AddAgent("runner", "run", async (TaskContext context) =>
                {
                    context.TaskHistory.Replay.Build = _build;
                    await Method(context);
                    return "done";
                });
                net.AddAgent("doer", "do", (string effect) => Do(effect));
                more?.Invoke(net);
            },
            defaults);
        return await Network.SubmitAsync<string>("run", configure: configure);
    }

    protected async Task StartNetworkAsync(Action<AgentNetBuilder> configure, string defaults = TestDefaults.Newest) =>
        Network = await TestNetwork.StartAsync(configure, new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = defaults } });

    protected Task<string> Do(string effect)
    {
        _effects.Enqueue(effect);
        return Task.FromResult(effect);
    }

    protected Task<string> Undo(string effect) => Do($"-{effect}");

    protected Task<string> StepAsync(TaskContext context, string name) => context.Steps.OnceAsync(name, () => Do(name), undo: Undo);

    protected Task<string> CallAsync(TaskContext context, string name) =>
        context.CallAsync<string>("do", name, undo: done => context.CallAsync<string>("do", $"-{done}"));

    /// <summary>Returns the code with which a task fails or is held.</summary>
    protected static async Task<string?> FailureOfAsync(TestTask<string> task) =>
        (await Should.ThrowAsync<TestNetworkException>(task.ResultAsync)).Problem?.Code;

    protected static async Task<string?> CancelAsync(TestTask<string> task)
    {
        await task.CancelAsync();
        return await FailureOfAsync(task);
    }

    protected async Task<string[]> HistoryOfAsync(TestTask<string> task) =>
        [.. (await Retries.GetHistoryAsync(task.Id)).Select(operation => $"{operation.Name} {operation.Note}".TrimEnd())];
}
