using AgentNet.Diagnosis;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.People;
using AgentNet.Storage.Replication;

namespace AgentNet.Node.Diagnosis;

/// <summary>The rules for what is wrong with a network, and what to do about it.</summary>
internal static class DiagnosisRules
{
    private const double NearlyFull = 0.9;
    private const int FewFailures = 3;
    private const double ManyFailures = 0.2;
    private static readonly TimeSpan TimeToCompare = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan TimeToShowRefusals = TimeSpan.FromMinutes(5);

    private static readonly Func<NetworkHealth, IEnumerable<Finding>>[] Checks =
    [
        DatabaseFindings.Find, CheckCoordinator, CheckOverload, CheckNodes, CheckReplicas, ZoneFindings.Find, CheckQueues, StrandedTasks.Find, CheckHeld,
        CheckModels, ModelFindings.Find, CheckFailures, CheckWarnings, CheckCaps, CheckSchedules, CheckAgents, CheckVersions, VersionFindings.Find,
        CheckSealKeys, FailedEvents.Find, FailedEvents.FindFailing, FitnessFindings.FindSick, FitnessFindings.FindWriters,
    ];

    /// <summary>Returns the worst findings first.</summary>
    public static IReadOnlyList<Finding> FindAll(NetworkHealth network) =>
        [.. Checks.SelectMany(check => check(network)).OrderByDescending(finding => finding.Level)];

    private static IEnumerable<Finding> CheckCoordinator(NetworkHealth network)
    {
        if (network.Problem is { } problem)
            yield return new Finding("coordinator-unreachable", "cluster", FindingLevel.Wrong, "", "No new tasks are accepted", $"The coordinator cannot be reached. {problem.Message}", "agentnet cluster");
        if (network.Statistics is { } statistics && statistics.Pending + statistics.Waiting + statistics.Assigned + statistics.InProgress + statistics.Sleeping is var open && open > statistics.MaxOpen * NearlyFull)
            yield return new Finding("queue-nearly-full", "tasks", FindingLevel.Warning, "", "The queue is nearly full", $"{open:N0} tasks are open, of at most {statistics.MaxOpen:N0}. Start more nodes, or raise AgentNet:Tasks:MaxOpen.");
    }

    private static IEnumerable<Finding> CheckOverload(NetworkHealth network)
    {
        if (network.Statistics is not { } statistics) yield break;

        if (statistics.OpenBytes > statistics.MaxOpenBytes * NearlyFull)
        {
            yield return new Finding(
                "queue-nearly-full", "tasks", FindingLevel.Warning, "bytes", "The memory for open tasks is nearly full",
                $"They have {statistics.OpenBytes >> 20:N0} MB, of at most {statistics.MaxOpenBytes >> 20:N0} MB. "
                + "Start more agents, give the nodes more memory, or raise AgentNet:Tasks:MaxOpenBytes.", "agentnet stats");
        }

        var age = network.At - DateTimeOffset.FromUnixTimeMilliseconds(statistics.LastRefusalAt);
        if (statistics.RefusedExchanges > 0 && age < TimeToShowRefusals)
        {
            yield return new Finding(
                "overloaded", "tasks", FindingLevel.Warning, "", "Messages are refused because of overload",
                $"{statistics.RefusedExchanges:N0} so far, the last one {Ago(age)}: {statistics.LastRefusal} "
                + "Start more nodes, or raise the limit for which its tasks wait: `agentnet task ID` names it.", "agentnet tasks --state pending");
        }
    }

    private static IEnumerable<Finding> CheckModels(NetworkHealth network) =>
        from model in network.Statistics?.Models ?? []
        where model.IsDown || model.Waiting > 0
        select new Finding(
            model.IsDown ? "model-down" : "model-limited", "models", model.IsDown && model.Waiting > 0 ? FindingLevel.Wrong : FindingLevel.Warning, model.Name,
            model.IsDown ? $"The model '{model.Name}' is down" : $"Tasks wait for the model '{model.Name}'",
            $"{model.Reason} Waiting tasks: {model.Waiting:N0}. They continue by themselves once this model or its Fallback answers.",
            "agentnet tasks --state pending");

    private static IEnumerable<Finding> CheckCaps(NetworkHealth network) => (network.Statistics?.Caps ?? []).GroupBy(use => use.Cap).Select(cap => new Finding(
        "cap-nearly-used", "models", FindingLevel.Warning, cap.Key,
        $"The quota '{cap.Key}' is {(cap.Any(use => use.IsReached || use.Share >= 1) ? "reached" : "nearly used up")}",
        $"{cap.First().Message}{(cap.Skip(1).Any() ? " Others have used over 80 % too." : "")} To allow more, raise AgentNet:Caps:{cap.Key}.",
        "agentnet costs --by person"));

    private static IEnumerable<Finding> CheckNodes(NetworkHealth network) => network.Nodes.Where(node => !node.IsReachable).Select(node => new Finding(
        "node-unreachable", "cluster", FindingLevel.Wrong, node.Name, $"{node.Name} does not answer",
        "It is dead, frozen or cut off. The other nodes remove it within a minute, and its tasks run elsewhere. If you know that it is dead, remove it now.", $"agentnet down {node.Name}"));

    private static IEnumerable<Finding> CheckReplicas(NetworkHealth network)
    {
        foreach (var replica in network.Replicas.Where(replica => replica.IsReachable == true))
        {
            var needed = replica.StoreBytes + (2 * ReplicaFile.MaxLog);
            if (replica.Copy is { Problem: { } problem })
            {
                yield return Find("replica-copy-waits", "gets no copy of the store", problem);
            }
            else if (replica.Copy is { } copy)
            {
                var progress = CopyProgress.Describe(copy.ReceivedBytes, copy.Bytes);
                yield return Find("replica-copying", "is getting a copy of the store", $"It has {progress}. Until it has all, fewer replicas may fail.");
            }
            else if (replica.FreeBytes < needed)
            {
                yield return Find(
                    "replica-disk-low",
                    "has little disk space",
                    $"{replica.FreeBytes >> 20} MB are left. After an absence it may need a new copy of the store, and {needed >> 20} MB for that. "
                    + "Make room, or keep ended tasks for a shorter time: AgentNet:Tasks:Retention.");
            }

            Finding Find(string rule, string state, string detail) =>
                new(rule, "store", FindingLevel.Warning, replica.Address, $"The replica at {replica.Address} {state}", detail, "agentnet cluster");
        }
    }

    private static IEnumerable<Finding> CheckQueues(NetworkHealth network)
    {
        // Durable messages need no agent that offers their capability.
        foreach (var work in (network.Statistics?.Capabilities ?? []).Where(work => work.Queued > 0 && work.Name != DurableMessage.Capability))
        {
            if (work.Name == Question.Capability)
            {
                yield return new Finding(
                    "question-open", "inbox", FindingLevel.Hint, "", work.Queued == 1 ? "A question is open" : $"{work.Queued:N0} questions are open",
                    "The inbox shows who is asked: you, the staff or a customer. Their tasks continue after the answer.", "agentnet inbox");
                continue;
            }

            var able = network.Agents.Where(one => one.Agent.Capabilities.Contains(work.Name)).ToList();
            if (able.Exists(one => one.Status == AgentStatus.Active)) continue;

            var paused = able.Find(one => IsPaused(one.Status)).Agent;
            var reason = paused is not null ? $"{paused.Name}, which offers it, is paused."
                : able.Count > 0 ? $"{able[0].Agent.Name}, which offers it, is {able[0].Status.ToString().ToLowerInvariant()}."
                : "no agent offers it now. Start a node that has one.";
            yield return new Finding(
                "no-active-agent", "tasks", FindingLevel.Wrong, work.Name, $"Tasks for {work.Name} are stuck", $"{work.Queued:N0} wait for '{work.Name}', and {reason}",
                paused is null ? $"agentnet agents --capability {work.Name}" : ResumeCommandOf(paused));
        }
    }

    private static IEnumerable<Finding> CheckHeld(NetworkHealth network)
    {
        foreach (var (count, newest) in network.Held)
        {
            var (capability, id) = (newest.Request.Capability, newest.Request.Id);
            yield return new Finding(
                "tasks-held", "tasks", FindingLevel.Warning, capability,
                count == 1 ? $"A task for {capability} is held" : $"{count:N0} tasks for {capability} are held",
                $"{(count == 1 ? "Task" : "The newest is")} {id}: {newest.Problem.Message} "
                + $"Held tasks try again after an update of their program, or with `agentnet retry {id}`.",
                $"agentnet tasks --held --capability {capability}");
        }
    }

    /// <summary>A warning whose task was held has done no harm, and <see cref="CheckHeld"/> reports the task for as long as it is held.</summary>
    private static IEnumerable<Finding> CheckWarnings(NetworkHealth network) =>
        from warning in (network.Statistics?.Totals.Warnings ?? []).Reverse()
        where !warning.WasHeld && !warning.IsExpired(network.At.ToUnixTimeMilliseconds())
        let times = warning.Count == 1 ? "Once," : $"{warning.Count:N0} times, last"
        select new Finding(
            "code-warning", "code", FindingLevel.Warning, warning.TaskId,
            $"The code of {(warning.Capability == "" ? "a task" : warning.Capability)} has a mistake: {warning.Code}",
            $"{times} {Ago(network.At - DateTimeOffset.FromUnixTimeMilliseconds(warning.LastAt))} in task {warning.TaskId}: {warning.Message}",
            $"agentnet explain {warning.Code}");

    private static IEnumerable<Finding> CheckFailures(NetworkHealth network)
    {
        foreach (var task in network.Crashing)
            yield return new Finding(
                "task-crashing", "tasks", FindingLevel.Warning, task.Request.Id,
                $"The process of task {task.Request.Id} has died {task.Crashes + task.ExcusedCrashes} times",
                "See what the task does, and cancel it if it is the reason.", $"agentnet task {task.Request.Id} --timeline");

        if (network.History.Count < 2) yield break;

        var now = network.History[^1];
        var before = network.History.FirstOrDefault(sample => now.At - sample.At <= TimeToCompare) ?? now;
        foreach (var capability in now.Capabilities.Keys)
        {
            var rated = Subtract(now.Rated, before.Rated, capability);
            if (rated.Failed < FewFailures || rated.Failed < ManyFailures * (rated.Failed + rated.Completed)) continue;

            var (completed, failures) = Subtract(now.Capabilities, before.Capabilities, capability);
            var last = network.Failures.FirstOrDefault(task => task.Request.Capability == capability)?.Problem?.Message;
            yield return new Finding(
                "capability-failing", "tasks", FindingLevel.Warning, capability, $"{capability} fails", $"{failures:N0} of the last {failures + completed:N0} tasks failed.{(last is null ? "" : $" The newest: {last}")}",
                $"agentnet tasks --capability {capability} --state failed");
        }
    }

    private static (long Completed, long Failed) Subtract(
        IReadOnlyDictionary<string, (long Completed, long Failed)> now, IReadOnlyDictionary<string, (long Completed, long Failed)> before, string capability)
    {
        var earlier = before.GetValueOrDefault(capability);
        return (now[capability].Completed - earlier.Completed, now[capability].Failed - earlier.Failed);
    }

    private static IEnumerable<Finding> CheckSchedules(NetworkHealth network) => network.Schedules.Select(schedule => schedule.IsLate
        ? new Finding("schedule-late", "schedules", FindingLevel.Wrong, schedule.Name, $"{schedule.Name} is late", $"It was due at {schedule.NextAt:yyyy-MM-dd HH:mm zzz}, and its task could not be submitted. {schedule.Problem?.Message}".TrimEnd(), "agentnet schedule")
        : new Finding("schedule-failing", "schedules", FindingLevel.Warning, schedule.Name, $"{schedule.Name} keeps failing", $"Its last {schedule.Failures} tasks failed. The newest: {schedule.Problem?.Message}", $"agentnet tasks --label schedule={schedule.Name}"));

    private static IEnumerable<Finding> CheckAgents(NetworkHealth network)
    {
        foreach (var pool in network.Agents.GroupBy(one => one.Agent.Name))
        {
            if (CountOf(pool, status => status == AgentStatus.Unhealthy) is { } unhealthy)
                yield return Find("agents-unhealthy", FindingLevel.Warning, "unhealthy", $"The health check of {unhealthy} keeps failing. They get no tasks until it succeeds.", $"agentnet agents {pool.Key}");
            var (first, disconnected) = (pool.First().Agent, CountOf(pool, status => status == AgentStatus.Disconnected));
            if (disconnected is not null && first.IsWorker)
                yield return Find(
                    "agents-disconnected", FindingLevel.Warning, "silent", $"The program of {disconnected} has ended, hangs, or cannot reach a node.",
                    first.Host == "" ? $"agentnet agents {pool.Key}" : $"agentnet workers {first.Client}");
            else if (disconnected is not null)
                yield return Find("agents-disconnected", FindingLevel.Warning, "moving", $"The node of {disconnected} is gone or does not answer. They start elsewhere if their service runs on another node.", $"agentnet agents {pool.Key}");
            if (CountOf(pool, IsPaused) is { } paused)
                yield return Find("agents-paused", FindingLevel.Hint, "paused", $"{paused} get no tasks until they are resumed.", ResumeCommandOf(first));

            Finding Find(string rule, FindingLevel level, string state, string detail, string command) => new(rule, "agents", level, pool.Key, $"{pool.Key} is {state}", detail, command);
        }
    }

    private static string ResumeCommandOf(RegisteredAgent agent) =>
        agent is { IsWorker: true, Host: not "" } ? $"agentnet workers resume {agent.Client}" : $"agentnet agents resume {agent.Name}";

    private static IEnumerable<Finding> CheckVersions(NetworkHealth network)
    {
        foreach (var service in network.Nodes.GroupBy(node => node.Service).Where(service => service.Select(node => node.Version).Distinct().Count() > 1))
        {
            var versions = service.GroupBy(node => node.Version).Select(version => $"{version.Key} on {string.Join(", ", version.Select(node => node.Name))}");
            yield return new Finding("versions-differ", "version", FindingLevel.Hint, service.Key, $"{service.Key} is being updated", $"{string.Join("; ", versions)}. Until all nodes have the same version, agents do not move between versions.", "agentnet cluster");
        }
    }

    private static IEnumerable<Finding> CheckSealKeys(NetworkHealth network)
    {
        var without = network.Nodes.Where(node => !node.HasSealKeys).Select(node => node.Name).ToList();
        if (without.Count > 0 && without.Count < network.Nodes.Count)
            yield return new Finding("seal-keys-missing", "payloads", FindingLevel.Warning, "", "Payloads are not encrypted yet", $"{string.Join(", ", without)} started without AgentNet:Seal:Keys. Set the keys there, and restart these nodes.");
    }

    private static string Ago(TimeSpan time) => time.TotalMinutes switch
    {
        < 1 => "just now",
        < 60 => $"{(int)time.TotalMinutes} min ago",
        _ => $"{(int)time.TotalHours} h ago",
    };

    private static bool IsPaused(AgentStatus status) => status is AgentStatus.Inactive or AgentStatus.Maintenance;

    /// <summary>Such as "2 of 3 agents"; null for none.</summary>
    private static string? CountOf(IEnumerable<(RegisteredAgent Agent, AgentStatus Status)> pool, Func<AgentStatus, bool> isCounted) =>
        (pool.Count(one => isCounted(one.Status)), pool.Count()) switch
        {
            (0, _) => null,
            var (some, all) when some == all => $"all {all} agents",
            var (some, all) => $"{some} of {all} agents",
        };
}
