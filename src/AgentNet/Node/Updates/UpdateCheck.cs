using System.Collections.Concurrent;
using AgentNet.Agents;
using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Node.Isolation;
using AgentNet.State;
using AgentNet.Storage;
using AgentNet.Tenants;

namespace AgentNet.Node.Updates;

/// <summary>Forecasts what this build would do to the open tasks and the threads in a store. See docs/deploy/check.md.</summary>
internal sealed class UpdateCheck(
    IServiceProvider services, ILiveNetwork network, Database database, TaskStore store, CoordinatorStandIn coordinator, AgentNetOptions options)
{
    public const string Failed = "check-failed";

    private const int PageSize = 500;

    // A replay judges its code by time, so only a few may compete for the processors. Far more may wait for the timers of their histories.
    private const int MaxOpenReplays = 4000;
    private static readonly int MaxBusyReplays = 8 * Environment.ProcessorCount;

    private static readonly TaskState[] OpenStates = [TaskState.Pending, TaskState.Waiting, TaskState.Assigned, TaskState.InProgress];

    private readonly SemaphoreSlim _busy = new(MaxBusyReplays);
    private readonly SemaphoreSlim _open = new(MaxOpenReplays);
    private readonly ConcurrentDictionary<(bool IsThread, Forecast Forecast), int> _counts = [];
    private readonly ConcurrentQueue<Verdict> _verdicts = [];
    private readonly ConcurrentDictionary<(string Kind, string Name, string Reason), CheckReport.Gap> _gaps = [];
    private int _done;
    private int _others;

    public int Done => _done;

    /// <summary>0 until the store is read.</summary>
    public int Total { get; private set; }

    /// <summary>Checks a program against a network in the same process, with the settings of that network. The report has all verdicts.</summary>
    /// <param name="node">The services of a node or of a test network.</param>
    /// <param name="addProgram">Changes settings such as the version, and calls AddAgentNet.</param>
    public static async Task<CheckReport> RunAsync(
        IServiceProvider node, Action<HostApplicationBuilder> addProgram, CancellationToken cancellationToken = default)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddInMemoryCollection(node.GetRequiredService<IConfiguration>().AsEnumerable());
        addProgram(builder);
        builder.Services.AddUpdateCheck();
        if (node.GetService<ILiveNetwork>() is { } inMemory)
            builder.Services.AddSingleton(inMemory).AddSingleton(_ => node.GetRequiredService<Database>().ShareForReading());

        var host = builder.Build();
        await using ((IAsyncDisposable)host)
            return await host.Services.GetRequiredService<UpdateCheck>().RunAsync(listsAll: true, cancellationToken);
    }

    /// <param name="listsAll">Whether the report also lists the tasks and threads that simply go on.</param>
    public async Task<CheckReport> RunAsync(bool listsAll, CancellationToken cancellationToken)
    {
        var started = TimeProvider.System.GetTimestamp();
        using var allTenants = Tenant.UseAll();
        var forecaster = await OpenAsync(cancellationToken);
        var threads = (await network.ListConversationsAsync(cancellationToken)).FindAll(forecaster.IsOwnThread);
        var inMemory = coordinator.Tasks.Values.Where(task => task.EndedAt == 0).ToList();
        Total = inMemory.Count + await store.CountAsync(new FindTasks { States = { OpenStates } }, cancellationToken) + threads.Count;

        await foreach (var task in ReadTasksAsync(inMemory))
        {
            // A question is a part of the task that asks it.
            var unread = new Verdict(task.Request.Id, IsThread: false, task.Request.Capability, Forecast.Unknown);
            if (task.Request.IsQuestion) Interlocked.Increment(ref _done);
            else await StartAsync(unread, idle => forecaster.CheckTaskAsync(task, idle, cancellationToken));
        }

        foreach (var id in threads)
        {
            var unread = new Verdict(id, IsThread: true, AgentId.PoolOf(id), Forecast.Unknown);
            await StartAsync(unread, async idle => await forecaster.CheckThreadAsync(id, idle, cancellationToken));
        }

        for (var place = 0; place < MaxOpenReplays; place++) await _open.WaitAsync(cancellationToken);
        List<Verdict> others =
        [
            .. await forecaster.CheckMemoriesAsync(cancellationToken), .. await services.GetRequiredService<FutureWorkCheck>().CheckAsync(cancellationToken),
        ];
        others.ForEach(verdict => List(verdict, listsAll));
        var verdicts = await RemoveEndedAsync(cancellationToken);
        var seconds = Math.Round(TimeProvider.System.GetElapsedTime(started).TotalSeconds, 1);
        Total = _done;
        return new CheckReport(options.Service, options.Version, Count(ofThreads: false), Count(ofThreads: true), _others, seconds, verdicts)
        {
            Others = others.Where(verdict => !verdict.IsUnexamined).CountBy(verdict => verdict.Forecast).ToDictionary(),
            Unexamined = [.. _gaps.Values.OrderByDescending(gap => gap.Count)],
            Migration = new DatabaseInspector(database).FindPendingChanges() is var (pending, advice) ? $"{pending}. {advice ?? "Its first node makes them."}" : null,
        };

        async Task StartAsync(Verdict unread, Func<Action, Task<Verdict?>> check)
        {
            await _open.WaitAsync(cancellationToken);
            await _busy.WaitAsync(cancellationToken);
            _ = Task.Run(() => CheckAsync(unread, check, listsAll), CancellationToken.None);
        }
    }

    private async Task<Forecaster> OpenAsync(CancellationToken cancellationToken)
    {
        database.OpenForReading();
        services.GetRequiredService<DefaultsStore>().Read();
        services.GetRequiredService<SealKeyStore>().Open();
        var state = new InlineActor<SharedState>(NodeSystem.In(services), Refusals.RefuseState);
        services.GetRequiredService<SharedState>().StandAlone(new Lazy<IActorRef>(state));
        Refusals.WatchHttp();

        var forecaster = services.GetRequiredService<Forecaster>();
        await forecaster.LoadAsync();

        // A build that would not start gets no forecast.
        services.RunStartChecks();
        await services.GetRequiredService<RuleStartCheck>().RunAsync(cancellationToken);

        coordinator.Tasks = await network.ReadTasksAsync(cancellationToken);
        return forecaster;
    }

    private async IAsyncEnumerable<TaskInfo> ReadTasksAsync(List<TaskInfo> inMemory)
    {
        foreach (var task in inMemory) yield return task;

        var query = new FindTasks { States = { OpenStates }, Limit = PageSize, OldestFirst = true };
        while (await store.FindAsync(query) is [.., var last] page)
        {
            foreach (var task in page.Where(task => !coordinator.Tasks.ContainsKey(task.Request.Id))) yield return task;
            query.AfterNumber = last.Number;
        }
    }

    /// <param name="unread">The verdict if the task or thread cannot be read.</param>
    private async Task CheckAsync(Verdict unread, Func<Action, Task<Verdict?>> check, bool listsAll)
    {
        var isBusy = true;
        Verdict? verdict;
        try
        {
            verdict = await check(Idle);
        }
        catch (Exception error)
        {
            verdict = unread.As(Forecast.Unknown, $"It cannot be read: {error.Message}", (error as AgentNetException)?.Code);
        }

        if (verdict is null) Interlocked.Increment(ref _others);
        else List(verdict, listsAll);
        if (verdict is { IsUnexamined: false }) _counts.AddOrUpdate((verdict.IsThread, verdict.Forecast), 1, (_, count) => count + 1);
        Interlocked.Increment(ref _done);
        Idle();
        _open.Release();

        void Idle()
        {
            if (Interlocked.Exchange(ref isBusy, false)) _busy.Release();
        }
    }

    private void List(Verdict verdict, bool listsAll)
    {
        if (verdict is { IsUnexamined: true, Reason: { } reason })
        {
            var first = new CheckReport.Gap(verdict.Kind, verdict.Name, reason, Count: 1, verdict.Id);
            _gaps.AddOrUpdate((verdict.Kind, verdict.Name, reason), first, (_, gap) => gap with { Count = gap.Count + 1 });
        }
        else if (listsAll || verdict.Forecast != Forecast.GoesOn)
        {
            _verdicts.Enqueue(verdict);
        }
    }

    /// <summary>The network has gone on meanwhile. A task that has ended needs no update, and its payloads may have been deleted during the replay.</summary>
    private async Task<List<Verdict>> RemoveEndedAsync(CancellationToken cancellationToken)
    {
        var verdicts = _verdicts.OrderByDescending(verdict => verdict.Forecast).ThenBy(verdict => verdict.Id, StringComparer.Ordinal).ToList();
        var doubted = verdicts.Where(verdict => verdict is { IsTask: true, Forecast: >= Forecast.Unknown }).Select(verdict => verdict.Id).ToList();
        if (doubted.Count == 0) return verdicts;

        coordinator.Tasks = await network.ReadTasksAsync(cancellationToken);
        var ended = new HashSet<string>();
        foreach (var ids in doubted.Chunk(PageSize))
        {
            var stored = (await store.FindAsync(ids)).ToDictionary(task => task.Request.Id);
            ended.UnionWith(ids.Where(id => (coordinator.Tasks.GetValueOrDefault(id) ?? stored.GetValueOrDefault(id)) is { EndedAt: > 0 }));
        }

        foreach (var verdict in verdicts.Where(HasEnded)) _counts[(false, verdict.Forecast)]--;
        verdicts.RemoveAll(HasEnded);
        return verdicts;

        bool HasEnded(Verdict verdict) => verdict.IsTask && ended.Contains(verdict.Id);
    }

    private Dictionary<Forecast, int> Count(bool ofThreads) => _counts.Where(count => count.Key.IsThread == ofThreads && count.Value > 0)
        .OrderBy(count => count.Key.Forecast).ToDictionary(count => count.Key.Forecast, count => count.Value);
}
