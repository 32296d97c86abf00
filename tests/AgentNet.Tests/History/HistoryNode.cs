using System.Collections.Concurrent;
using System.Text.Json;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Tests.History;

/// <summary>A node whose tasks run the methods that tests give them, and that records what they have done.</summary>
public class HistoryNode : IAsyncLifetime
{
    private static readonly ConcurrentDictionary<string, Scenario> Scenarios = [];

    private readonly (string Key, string Value)[] _settings;

    public HistoryNode()
        : this([])
    {
    }

    internal HistoryNode(params (string Key, string Value)[] settings)
    {
        _settings = [("AgentNet:Tasks:RetryDelay", "10ms"), .. settings];
        Network = new LocalCluster(net => net.AddAgent<Runner>().Services.AddSingleton(Times));
    }

    internal LocalCluster Network { get; }

    internal HistoryTimes Times { get; init; } = new()
    {
        LongestWaitInPlace = TimeSpan.FromMilliseconds(200),
        QuietAfterOutcome = TimeSpan.FromMilliseconds(700),
        ReplayTimeout = TimeSpan.FromMilliseconds(300),
        HoldDelay = TimeSpan.FromMilliseconds(300),
        PollInterval = TimeSpan.FromMilliseconds(50),
    };

    internal TaskClient Tasks => Network.Get<TaskClient>();

    internal SignalClient Signals => Network.Get<SignalClient>();

    public async Task InitializeAsync()
    {
        await Network.StartNodeAsync("", _settings);
        await Network.StopReleaserAsync();
    }

    public async Task DisposeAsync() => await Network.DisposeAsync();

    internal async Task<Scenario> StartAsync(Func<TaskContext, Scenario, Task<object?>> method, Action<TaskRequest>? configure = null)
    {
        var scenario = Add(method);
        var request = new TaskRequest { Id = scenario.Id, Capability = "run", Input = Payload.FromObject(new Order(scenario.Id)) };
        configure?.Invoke(request);
        await Tasks.SubmitAsync(request);
        return scenario;
    }

    internal Scenario Add(Func<TaskContext, Scenario, Task<object?>> method)
    {
        var scenario = new Scenario(this, $"task-{Guid.NewGuid():n}", method);
        return Scenarios[scenario.Id] = scenario;
    }

    /// <summary>The input of the capability "run".</summary>
    internal sealed record Order(string Scenario, int Round = 0);

    /// <summary>The input of the capability "work".</summary>
    internal sealed record Job(string Scenario, string What, JsonElement? Data = null);

    [Agent("runner", Instances = 1, MaxConcurrency = 500)]
    private sealed class Runner
    {
        [Capability("run")]
        public Task<object?> RunAsync(Order order, TaskContext context) => Scenarios[order.Scenario].RunAsync(order, context);

        [Capability("work")]
        public Task<string> WorkAsync(Job job, TaskContext context) => Scenarios[job.Scenario].WorkAsync(job.What, context);

        [Capability("basket")]
        public ReplayTests.Basket GetBasket() => new() { Items = { "tea" } };

        [Capability("mail")]
        public Task<string> MailAsync(Job job, TaskContext context) => WorkAsync(job, context);
    }
}

/// <summary>A node that holds tasks instead of warning, and on which questions sleep, under all defaults.</summary>
public sealed class HoldingNode()
    : HistoryNode(("AgentNet:Tasks:ChangedCalls", "hold"), ("AgentNet:Tasks:HoldChangedReplays", "true"), ("AgentNet:Tasks:SleepOnQuestions", "true"));

/// <summary>A node with the oldest defaults, which warn where later ones hold the task.</summary>
public sealed class WarningNode() : HistoryNode(TestDefaults.OldestSetting);
