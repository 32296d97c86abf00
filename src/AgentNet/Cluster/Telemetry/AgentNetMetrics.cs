using System.Diagnostics;
using System.Diagnostics.Metrics;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Registry;

namespace AgentNet.Telemetry;

/// <summary>The metrics of a node, see docs/deploy/observability. Only the coordinator's node reports those of the whole network, so that sums over all nodes are right.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AgentNetMetrics
{
    /// <summary>The name of the meter, and of the source of traces.</summary>
    public const string Name = "AgentNet";

    /// <summary>The exported meters: AgentNet's own, and those of .NET that the dashboard in docs/deploy/observability shows.</summary>
    public static readonly string[] Meters = [Name, "Microsoft.AspNetCore.Hosting", "System.Runtime"];

    // In seconds: a task may take a millisecond or an hour.
    private static readonly InstrumentAdvice<double> Durations = new()
    {
        HistogramBucketBoundaries = [0.001, 0.005, 0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800],
    };

    private static readonly Dictionary<TaskState, string> States = Names<TaskState>();
    private static readonly Dictionary<AgentStatus, string> Statuses = Names<AgentStatus>();

    private readonly Histogram<double> _taskDuration;
    private readonly Histogram<double> _queueDuration;
    private readonly Histogram<double> _attemptDuration;
    private readonly Histogram<double> _journalWriteDuration;
    private readonly UpDownCounter<long> _runningAttempts;
    private readonly Counter<long> _lostAttempts;
    private readonly Counter<long> _deadLetters;
    private readonly Counter<double> _cost;

    public AgentNetMetrics(IMeterFactory meters, [OfNode] ActorSystem system, AgentRegistry registry)
    {
        var meter = meters.Create(Name);
        _taskDuration = meter.CreateHistogram("agentnet.task.duration", "s", "From the submission of a task to its end, without the time that users took to answer.", advice: Durations);
        _queueDuration = meter.CreateHistogram("agentnet.task.queue.duration", "s", "From the submission of a task until an agent got it.", advice: Durations);
        _attemptDuration = meter.CreateHistogram("agentnet.attempt.duration", "s", "How long an agent of this node worked on a task.", advice: Durations);
        _runningAttempts = meter.CreateUpDownCounter<long>("agentnet.attempts.running", "{attempt}", "Tasks that agents of this node work on.");
        _lostAttempts = meter.CreateCounter<long>("agentnet.attempts.lost", "{attempt}", "Attempts that were lost because their node died or did not start them.");
        _cost = meter.CreateCounter<double>("agentnet.tasks.cost", description: "Cost of language models, in the currency of their prices. The cost of sub-tasks counts for the task at the top.");
        _journalWriteDuration = meter.CreateHistogram("agentnet.journal.write.duration", "s", "How long the coordinator waited for the database.", advice: Durations);
        _deadLetters = meter.CreateCounter<long>("agentnet.dead_letters", "{message}", "Messages that no agent accepted.");

        // Prometheus notices the first increase only if the counter existed before it.
        _runningAttempts.Add(0);
        _cost.Add(0);
        foreach (var reason in (string[])["node-lost", "lease-expired", "max-crashes-exceeded"]) _lostAttempts.Add(0, Reason(reason));
        foreach (var reason in (string[])["unknown-agent", "unknown-message", "message-expired", "late-reply"]) _deadLetters.Add(0, Reason(reason));

        Observe("agentnet.tasks.open", "{task}", "Tasks that have not ended.", CountOpen);
        Observe("agentnet.tasks.open.limit", "{task}", "How many tasks may be open.", statistics => [new(statistics.MaxOpen)]);
        Observe("agentnet.tasks.memory", "By", "The size of the open tasks in the coordinator's memory.", statistics => [new(statistics.OpenBytes)]);
        Observe("agentnet.tasks.memory.limit", "By", "How large the open tasks may be together.", statistics => [new(statistics.MaxOpenBytes)]);
        Observe("agentnet.tasks.unstored", "{task}", "Tasks that have ended and wait for the database.", statistics => [new(statistics.Unstored)]);
        Observe("agentnet.coordinator.epoch", "{epoch}", "Grows with every start of a coordinator.", statistics => [new(statistics.Epoch)]);
        Observe("agentnet.model.down", "{model}", "1 while a language model is down.", statistics => MeasureModels(statistics, model => model.IsDown ? 1 : 0));
        Observe("agentnet.model.waiting", "{task}", "Tasks that wait for a language model.", statistics => MeasureModels(statistics, model => model.Waiting));
        Observe("agentnet.agents", "{agent}", "Agents of the cluster.", _ =>
            registry.View.Agents.CountBy(registry.StatusOf).Select(count => In(count.Value, Statuses[count.Key])));
        meter.CreateObservableCounter(
            "agentnet.code.warnings", () => Statistics is { } statistics ? CountWarnings(statistics) : [], "{warning}", "Mistakes in the code of tasks.");
        meter.CreateObservableCounter<long>(
            "agentnet.exchanges.refused", () => Statistics is { } statistics ? [new(statistics.RefusedExchanges)] : Array.Empty<Measurement<long>>(),
            "{message}", "Messages that were refused because of overload.");
        meter.CreateObservableGauge(
            "agentnet.cap.used", () => Statistics is { } statistics ? MeasureCaps(statistics) : [],
            description: "The largest share of a quota that is used, from 0.8 on.");
        meter.CreateObservableGauge("agentnet.members", () => CountMembers(Cluster.Get(system).State), "{node}", "Nodes of the cluster, as this one sees them.");

        void Observe(string name, string unit, string description, Func<Statistics, IEnumerable<Measurement<long>>> read) =>
            meter.CreateObservableGauge(name, () => Statistics is { } statistics ? read(statistics) : [], unit, description);
    }

    /// <summary>The latest statistics of the coordinator; null on all other nodes.</summary>
    internal Statistics? Statistics { get; set; }

    /// <summary>The name of a state in the API. States of later versions are "unknown".</summary>
    internal static string NameOf(TaskState state) => States.GetValueOrDefault(state, "unknown");

    internal void TurnWritten(TimeSpan duration, IEnumerable<TaskInfo> ended)
    {
        _journalWriteDuration.Record(duration.TotalSeconds);

        // Questions would distort the durations: people may take days to answer.
        foreach (var task in ended.Where(task => task.Request.Capability != Question.Capability))
        {
            var capability = KeyValuePair.Create("capability", (object?)task.Request.Capability);
            _taskDuration.Record((task.EndedAt - task.SubmittedAt - task.WaitedForPerson) / 1000.0, capability, new("state", NameOf(task.State)));
            if (task.Attempts.Count > 0 && task.Request.Dependencies.Count == 0)
                _queueDuration.Record((task.Attempts[0].AssignedAt - task.SubmittedAt) / 1000.0, capability);
            if (task.Request.ParentId == "" && task.Usage is { Cost: > 0 } usage) _cost.Add(usage.Cost, capability);
            for (var index = 0; index < task.Attempts.Count; index++)
                if (task.Attempts[index] is { IsLost: true } attempt) _lostAttempts.Add(1, Reason(attempt.Problem?.Code));
        }
    }

    internal void AttemptStarted() => _runningAttempts.Add(1);

    internal void AttemptEnded(RunAttempt run, string outcome, TimeSpan duration)
    {
        _runningAttempts.Add(-1);
        _attemptDuration.Record(
            duration.TotalSeconds, new("agent", AgentId.PoolOf(run.AgentId)), new("capability", run.Task.Capability), new("outcome", outcome));
    }

    internal void MessageDied(Problem reason) => _deadLetters.Add(1, Reason(reason.Code));

    private static IEnumerable<Measurement<long>> CountOpen(Statistics statistics)
    {
        // Questions to people are pending tasks too, but no agent will ever get them.
        var questions = statistics.Capabilities.FirstOrDefault(work => work.Name == Question.Capability)?.Queued ?? 0;
        return
        [
            In(Math.Max(0, statistics.Pending + statistics.SleepingQuestions - questions), NameOf(TaskState.Pending)),
            In(statistics.Waiting, NameOf(TaskState.Waiting)),
            In(statistics.Assigned, NameOf(TaskState.Assigned)),
            In(statistics.InProgress, NameOf(TaskState.InProgress)),
            In(questions, Question.Capability),
            In(statistics.Sleeping - statistics.SleepingQuestions, "sleeping"),
        ];
    }

    // The value without labels keeps the metric in existence while there are no warnings.
    private static IEnumerable<Measurement<long>> CountWarnings(Statistics statistics) => statistics.Totals.Warnings
        .Select(warning => new Measurement<long>(warning.Count, new("capability", warning.Capability), new("code", warning.Code)))
        .Append(new Measurement<long>(0));

    // The value without labels keeps the metric in existence while no cap is nearly used.
    private static IEnumerable<Measurement<double>> MeasureCaps(Statistics statistics) => statistics.Caps.GroupBy(use => use.Cap)
        .Select(cap => new Measurement<double>(
            cap.Max(use => use.IsReached ? Math.Max(1, use.Share) : use.Share), KeyValuePair.Create("cap", (object?)cap.Key)))
        .Append(new Measurement<double>(0));

    // The value without labels keeps the metric in existence while no model is used.
    private static IEnumerable<Measurement<long>> MeasureModels(Statistics statistics, Func<ModelState, long> read) => statistics.Models
        .GroupBy(model => model.Name, (name, models) => new Measurement<long>(models.Sum(read), KeyValuePair.Create("model", (object?)name)))
        .Append(new Measurement<long>(0));

    private static IEnumerable<Measurement<long>> CountMembers(ClusterEvent.CurrentClusterState state) => state.Members
        .CountBy(member => state.Unreachable.Contains(member) ? "unreachable" : member.Status.ToString().ToLowerInvariant())
        .Select(count => In(count.Value, count.Key));

    private static KeyValuePair<string, object?> Reason(string? code) => new("reason", code);

    private static Measurement<long> In(long count, string state) => new(count, new KeyValuePair<string, object?>("state", state));

    private static Dictionary<T, string> Names<T>()
        where T : struct, Enum => Enum.GetValues<T>().ToDictionary(value => value, value => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString()));
}
