using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Orchestration.Schedules;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Schedules;

/// <summary>Creates, lists and changes the schedules of the network, on any node. Refused requests throw an <see cref="AgentNetException"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
#pragma warning disable CS9113 // The constructor is released, so it keeps the parameter "format".
public sealed class ScheduleClient(
    ScheduleStore store, TaskClient tasks, TaskAdmission admission, PayloadStore payloads, StoreFormat format, [OfNode] ActorSystem system, TimeProvider clock)
#pragma warning restore CS9113
{
    /// <summary>The maximum number of schedules of each tenant, and of those without a tenant.</summary>
    public const int MaxCount = 1000;

    private const int MaxNameLength = 100;
    private const int MaxSize = 256 << 10;

    /// <summary>Creates a schedule, or changes the one with this name. Its past and whether it is paused stay the same.</summary>
    /// <param name="authorize">Refuses if the caller may not change the schedule with this task.</param>
    public async Task<ScheduleInfo> SaveAsync(string name, Schedule schedule, Action<TaskRequest>? authorize = null, CancellationToken cancellationToken = default)
    {
        Tenant.Current.RefusePerson("use schedules");
        NodeWait.Of(system).ThrowIfWaiting();
        var id = Tenant.Current.Enter(name);
        schedule = Normalize(name, schedule);
        schedule.Origin = Tenant.Current.PassOn(Way.Schedule);
        schedule.Origin?.ApplyTo(schedule.Task);
        Tenant.Current.Enter(schedule.Task);
        await CheckTimesAsync(id, schedule, cancellationToken);
        await CheckTaskAsync(id, schedule, cancellationToken);
        await WorkGuard.CheckAsync([schedule.Task], cancellationToken);
        var row = await SaveAsync(id, schedule, MayChange, cancellationToken);
        return await ToInfoAsync(row, cancellationToken);

        bool MayChange(ScheduleRow known)
        {
            RefuseDeclared(name, known);
            authorize?.Invoke(Open(known).Task);
            return true;
        }
    }

    /// <summary>Returns all schedules, in the order of their names.</summary>
    public async Task<IReadOnlyList<ScheduleInfo>> GetAllAsync(CancellationToken cancellationToken = default)
    {
        Tenant.Current.RefusePerson("use schedules");
        return await ToInfosAsync(await store.FindAllAsync(Tenant.Current.Name, cancellationToken), cancellationToken);
    }

    public async Task<ScheduleInfo> GetAsync(string name, CancellationToken cancellationToken = default) =>
        await ToInfoAsync(await FindAsync(name, cancellationToken), cancellationToken);

    /// <summary>Skips all due times until the schedule is resumed.</summary>
    public Task<ScheduleInfo> PauseAsync(string name, CancellationToken cancellationToken = default) =>
        ChangeAsync(name, row => row with { IsPaused = 1, NextAt = 0 }, cancellationToken);

    public Task<ScheduleInfo> ResumeAsync(string name, CancellationToken cancellationToken = default) =>
        ChangeAsync(name, row => row.IsPaused == 0 ? row : row with { IsPaused = 0, NextAt = FindNext(row.Read()), Failures = 0, Problem = [] }, cancellationToken);

    /// <summary>Submits the task of a schedule now, whether it is due or not.</summary>
    /// <param name="taskId">The id of the task, so that the request can be repeated safely. By default, each request submits a new task.</param>
    /// <param name="authorize">Gives the task the rights of the client that sends this request.</param>
    public async Task<SubmittedTask> RunAsync(string name, string? taskId = null, Action<TaskRequest>? authorize = null, CancellationToken cancellationToken = default)
    {
        var row = await FindAsync(name, cancellationToken);
        var schedule = Open(row);
        var task = schedule.CreateTask(row.Id, TenantId.Add(row.Tenant, taskId ?? $"{name}-{Guid.CreateVersion7():n}"));
        authorize?.Invoke(task);
        var submitted = await tasks.SubmitForAsync(Tenant.Current.PassOn(Way.Task) ?? schedule.Origin, task, cancellationToken);
        await store.SaveRunAsync(row.Id, task.Id, cancellationToken);
        return submitted;
    }

    /// <summary>Deletes a schedule. Its tasks continue.</summary>
    public async Task RemoveAsync(string name, CancellationToken cancellationToken = default)
    {
        var row = await FindAsync(name, cancellationToken);

        // The schedule of a program that no longer runs can go.
        if (Cluster.Get(system).State.Members.Any(member => NodeId.ServiceOf(member) == row.Service)) RefuseDeclared(name, row);
        await store.DeleteAsync(row.Id, cancellationToken);
    }

    /// <summary>Returns schedules that keep failing or are late.</summary>
    internal async Task<IReadOnlyList<ScheduleInfo>> FindTroubledAsync(int limit, CancellationToken cancellationToken)
    {
        var rows = await store.FindTroubledAsync(clock.GetUtcNow() - ScheduleInfo.TimeToBeLate, limit, cancellationToken);
        return [.. (await ToInfosAsync(rows, cancellationToken)).Where(schedule => schedule.IsFailing || schedule.IsLate)];
    }

    /// <summary>Stores what a program declares, unless it is stored already.</summary>
    /// <returns>Whether the name is free. Otherwise a client or another program has a schedule of this name.</returns>
    internal async Task<bool> TryDeclareAsync(string name, Schedule schedule, CancellationToken cancellationToken)
    {
        var isFree = true;
        await SaveAsync(name, schedule, known => isFree = known.Service == schedule.Service, cancellationToken);
        return isFree;
    }

    /// <summary>Checks the names, and returns a copy with its times in our form and the usual name of its time zone.</summary>
    internal static Schedule Normalize(string name, Schedule schedule)
    {
        if (name.Length > MaxNameLength || !TaskRequestRules.IsValidId(name) || name.Contains('~'))
            throw new AgentNetException("invalid-id", $"'{name}' is not the name of a schedule. Use 1 to {MaxNameLength} ASCII letters, digits, '.', '_' and '-'.");

        var times = ScheduleTimes.Parse(schedule.Times, schedule.Zone);
        return new Schedule(schedule) { Times = times.Text, Zone = TimeZones.NameOf(schedule.Zone), Task = schedule.Task?.Clone() ?? new TaskRequest() };
    }

    /// <inheritdoc cref="TaskAdmission.FindInputSchemaAsync"/>
    internal Task<string> FindInputSchemaAsync(string capability, CancellationToken cancellationToken) =>
        admission.FindInputSchemaAsync(capability, cancellationToken);

    /// <summary>Refuses times that can be read in two ways, unless the schedule has had them since an earlier release.</summary>
    private async Task CheckTimesAsync(string id, Schedule schedule, CancellationToken cancellationToken)
    {
        if (ScheduleTimes.Parse(schedule.Times, schedule.Zone) is not { Ambiguity: not null } times) return;

        var known = (await store.FindAsync(id, cancellationToken))?.Read();
        if (known?.Times != schedule.Times || known.Zone != schedule.Zone) times.RefuseAmbiguity();
    }

    /// <summary>Checks the task as if it were submitted now.</summary>
    private async Task CheckTaskAsync(string id, Schedule schedule, CancellationToken cancellationToken)
    {
        if (schedule.Task is { Id: not "" } or { Dependencies.Count: > 0 } or { StartAt: > 0 } or { Deadline: > 0 })
            throw new AgentNetException("invalid-request", "The task of a schedule cannot have an id, dependencies, a start time or a deadline, since each due time has a task of its own.");
        if (schedule.CalculateSize() > MaxSize)
            throw new AgentNetException("payload-too-large", $"The schedule has {schedule.CalculateSize()} bytes, and the limit is {MaxSize}. Pass a reference to the data instead.");

        var first = schedule.CreateTask(id, DateTimeOffset.FromUnixTimeMilliseconds(FindNext(schedule)));
        if (TaskRequestRules.Check(first) is { } wrong) throw new AgentNetException(Tenant.Current.Leave(wrong)!);
        await admission.CheckAsync(first, cancellationToken);
    }

    private async Task<ScheduleRow> SaveAsync(string id, Schedule schedule, Func<ScheduleRow, bool> mayChange, CancellationToken cancellationToken)
    {
        while (true)
        {
            var known = await store.FindAsync(id, cancellationToken);
            if (known is not null && !mayChange(known)) return known;
            if (known is not null && Open(known).Equals(schedule))
            {
                // A program declares its schedules again and again, and no client waits for that.
                if (known.Service != "" || await store.TryConfirmAsync(known, cancellationToken)) return known;
                continue;
            }

            var (before, tenant) = (known?.Read(), TenantId.TenantOf(id));
            if (known is null && await store.CountAsync(tenant, cancellationToken) >= MaxCount)
                throw new AgentNetException("schedules-full", $"There are {MaxCount} schedules already. Remove some, or let one submit several tasks.");

            // A due time of this moment must not be lost because the input changes.
            var next = known?.IsPaused == 1 ? 0 : before?.Times == schedule.Times && before.Zone == schedule.Zone ? known!.NextAt : FindNext(schedule);
            var sealedTask = new TaskRequest(schedule.Task) { Input = payloads.Seal(id, schedule.Task.Input) };
            var row = (known ?? new ScheduleRow { Id = id, Tenant = tenant }) with
            {
                Service = schedule.Service, Definition = new Schedule(schedule) { Task = sealedTask }.ToByteArray(), NextAt = next, Failures = 0, Problem = [],
            };
            if (await store.TrySaveAsync(row, known, cancellationToken)) return row;
        }
    }

    private async Task<ScheduleInfo> ChangeAsync(string name, Func<ScheduleRow, ScheduleRow> change, CancellationToken cancellationToken)
    {
        while (true)
        {
            var known = await FindAsync(name, cancellationToken);
            var row = change(known);
            var isStored = row == known ? store.TryConfirmAsync(known, cancellationToken) : store.TrySaveAsync(row, known, cancellationToken);
            if (await isStored) return await ToInfoAsync(row, cancellationToken);
        }
    }

    private async Task<ScheduleRow> FindAsync(string name, CancellationToken cancellationToken)
    {
        Tenant.Current.RefusePerson("use schedules");
        if (await store.FindAsync(Tenant.Current.Enter(name), cancellationToken) is { } found) return found;

        var known = (await store.FindAllAsync(Tenant.Current.Name, cancellationToken)).ConvertAll(row => Tenant.Current.Leave(row.Id));
        throw new AgentNetException("unknown-schedule", $"There is no schedule '{name}'{(known.Count == 0 ? "." : NearestName.Suggest(name, known))}");
    }

    private static void RefuseDeclared(string name, ScheduleRow known)
    {
        if (known.Service != "")
            throw new AgentNetException("schedule-declared", $"The program {known.Service} declares the schedule '{name}' in its code or settings. Change it there, or pause it: agentnet schedule pause {name}");
    }

    private long FindNext(Schedule schedule) => ScheduleTimes.Parse(schedule.Times, schedule.Zone).FindNext(clock.GetUtcNow())?.ToUnixTimeMilliseconds()
        ?? throw new AgentNetException("invalid-schedule", $"'{schedule.Times}' never happens: there is no such date. {ScheduleTimes.Example}");

    /// <summary>Reads a schedule, with an input that is not encrypted.</summary>
    private static Schedule Open(ScheduleRow row)
    {
        var schedule = row.Read();
        if (schedule.Task.Input is { SealedFor: not "" } input && input.TryRead(out var content)) schedule.Task.Input = PayloadStore.ToInline(content, input.ContentType);
        return schedule;
    }

    private async Task<ScheduleInfo> ToInfoAsync(ScheduleRow row, CancellationToken cancellationToken) => (await ToInfosAsync([row], cancellationToken))[0];

    private async Task<IReadOnlyList<ScheduleInfo>> ToInfosAsync(IReadOnlyList<ScheduleRow> rows, CancellationToken cancellationToken)
    {
        var query = new FindTasks { Ids = { rows.Select(row => row.LastTask).Where(id => id != "") } };
        query.Limit = query.Ids.Count;
        var last = query.Limit == 0 ? [] : (await tasks.FindAsync(query, cancellationToken)).ToDictionary(task => Tenant.Current.Enter(task.Request.Id));
        return [.. rows.OrderBy(row => row.Id, StringComparer.Ordinal).Select(row => ToInfo(row, last.GetValueOrDefault(row.LastTask)))];
    }

    private ScheduleInfo ToInfo(ScheduleRow row, TaskInfo? last)
    {
        var (tenant, schedule) = (Tenant.Current, Open(row));
        schedule.Task = tenant.Leave(new TaskInfo { Request = schedule.Task }).Request;
        var problem = row.Problem.Length > 0 ? Problem.Parser.ParseFrom(row.Problem) : last?.Problem;
        return new ScheduleInfo(
            tenant.Leave(row.Id), schedule, row.IsPaused == 1, ToTime(row.NextAt), ToTime(row.LastAt), row.LastTask == "" ? null : tenant.Leave(row.LastTask), last?.State,
            (int)ScheduleRunner.CountFailures(row.Failures, last), tenant.Leave(problem), row.NextAt > 0 && clock.GetUtcNow() - ToTime(row.NextAt) > ScheduleInfo.TimeToBeLate);

        DateTimeOffset? ToTime(long milliseconds) => milliseconds == 0 ? null : TimeZones.Convert(milliseconds, schedule.Zone);
    }
}
