using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Common.Settings;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Schedules;
using AgentNet.Storage;

namespace AgentNet.Orchestration.Schedules;

/// <summary>
/// Stores the schedules that this program has in its code and settings, and removes those that it no longer has. One node does this for all nodes
/// of the program: the oldest one with the newest version. So schedules of a newer version disappear when it is rolled back.
/// </summary>
internal sealed class ScheduleRegistration(
    AgentCatalog catalog, AgentNetOptions options, ScheduleClient schedules, ScheduleStore store, [OfNode] ActorSystem system,
    AgentRegistry registry, TimeProvider clock,
    ILogger<ScheduleRegistration> log) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, Schedule> _declared = DeclaredSchedules.Of(catalog, options);
    private readonly HashSet<string> _taken = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // An error would stop programs that earlier releases have started.
        foreach (var (name, schedule) in _declared)
        {
            if (ScheduleTimes.Parse(schedule.Times, schedule.Zone).Warning is { } warning)
                log.LogWarning("The schedule {Schedule} may run at other times than you expect: {Warning}", name, warning);
        }

        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            timer.Period = Interval;
            try
            {
                if (await registry.WaitUntilAsync(IsResponsible, Interval, stoppingToken))
                    await NodeFitness.Of(system).Writers.WatchAsync("the schedules of its program", () => RegisterAsync(stoppingToken));
            }
            catch (Exception failure) when (failure is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
            {
                log.LogWarning(failure, "The schedules of this program could not be stored. Trying again in {Seconds} s.", Interval.TotalSeconds);
            }
        }
    }

    internal async Task RegisterAsync(CancellationToken cancellationToken)
    {
        var known = await store.FindDeclaredAsync(options.Service, cancellationToken);
        foreach (var old in known.Where(row => !_declared.ContainsKey(row.Id))) await store.DeleteAsync(old.Id, cancellationToken);

        foreach (var (name, schedule) in _declared)
        {
            if (options.Schedules.GetValueOrDefault(name) is { Text: null, Input: { Count: > 0 } fields })
            {
                var input = await SettingsInput.FitAsync(fields, () => schedules.FindInputSchemaAsync(schedule.Task.Capability, cancellationToken));
                schedule.Task.Input = Payload.FromObject(input);
            }

            if (await schedules.TryDeclareAsync(name, schedule, cancellationToken)) _taken.Remove(name);
            else if (_taken.Add(name)) log.LogWarning("The schedule {Schedule} of this program is not used, since a client or another program has one of this name. Remove that one, or rename yours.", name);
        }
    }

    private bool IsResponsible()
    {
        var cluster = Cluster.Get(system);
        var own = cluster.State.Members.Where(member => member.Status == MemberStatus.Up && NodeId.ServiceOf(member) == options.Service).ToList();
        return own.Count > 0 && own.MaxBy(member => member.AppVersion) is { } newest
            && own.Where(member => member.AppVersion.Equals(newest.AppVersion)).Order(Member.AgeOrdering).First().UniqueAddress.Equals(cluster.SelfUniqueAddress);
    }
}
