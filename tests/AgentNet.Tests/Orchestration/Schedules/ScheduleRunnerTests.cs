using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Orchestration.Schedules;
using AgentNet.Registry;
using AgentNet.Schedules;
using AgentNet.State;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tests.Storage;
using Akka.Actor;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Schedules;

/// <summary>A node does the tasks. The schedules have a store and a clock of their own.</summary>
public sealed class ScheduleRunnerTests(ScheduleRunnerTests.Node node) : IClassFixture<ScheduleRunnerTests.Node>, IDisposable
{
    private readonly StoreFolder _folder = new();
    private readonly string _name = $"s{Guid.NewGuid():n}";
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2026, 12, 22, 6, 59, 30, TimeSpan.Zero));
    private ScheduleStore? _store;

    private ScheduleStore Store => _store ??= OpenStore();

    private ScheduleClient Schedules => new(Store, node.Get<TaskClient>(), node.Get<TaskAdmission>(), node.Get<PayloadStore>(), node.Get<StoreFormat>(), node.Get<ActorSystem>(), _clock);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_due_time_gives_one_task_although_two_managers_run()
    {
        await AddAsync("0 7 * * *");
        await RunAsync();
        (await FindTasksAsync()).ShouldBeEmpty("it is not due");

        _clock.Advance(TimeSpan.FromSeconds(31));
        await Task.WhenAll(RunAsync(), RunAsync(), RunAsync());

        var task = (await FindTasksAsync()).ShouldHaveSingleItem();
        task.Request.Id.ShouldBe($"{_name}-20261222T070000Z");
        (await node.Get<TaskClient>().ReadAsync<string>((await node.Get<TaskClient>().WaitAsync(task.Request.Id)).Result)).ShouldBe("sales of 2026-12-22 07:00");
        var schedule = await Schedules.GetAsync(_name);
        (schedule.LastState, schedule.NextAt).ShouldBe((TaskState.Completed, _clock.GetUtcNow().Date.AddDays(1).AddHours(7)));
    }

    [Fact]
    public async Task A_manager_that_dies_before_it_has_stored_its_progress_does_no_harm()
    {
        await AddAsync("0 7 * * *");
        var before = await Store.FindAsync(TestProfile.Stored(_name), default);
        _clock.Advance(TimeSpan.FromSeconds(31));
        await RunAsync();

        (await Store.TrySaveAsync(before!, await Store.FindAsync(TestProfile.Stored(_name), default), default)).ShouldBeTrue();
        await RunAsync();

        (await FindTasksAsync()).Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_clock_that_was_wrong_for_a_while_repeats_and_loses_nothing()
    {
        await AddAsync("0 * * * *");
        _clock.Advance(TimeSpan.FromDays(365));
        await RunAsync();
        _clock.AdjustTime(new DateTimeOffset(2026, 12, 22, 6, 59, 50, TimeSpan.Zero));
        await RunAsync();

        _clock.Advance(TimeSpan.FromSeconds(20));
        await RunAsync();
        await RunAsync();

        (await FindTasksAsync()).Select(task => task.Request.Id).ShouldBe([$"{_name}-20261222T070000Z", $"{_name}-20271222T060000Z"]);
    }

    [Theory]
    [InlineData(OverlapPolicy.Skip, 1, 0)]
    [InlineData(OverlapPolicy.Wait, 1, 1)]
    [InlineData(OverlapPolicy.Allow, 3, 0)]
    public async Task While_the_last_task_runs_the_policy_decides(OverlapPolicy overlap, int running, int waiting)
    {
        await AddAsync("0 * * * *", schedule => (schedule.Overlap, schedule.Task.Capability) = (overlap, "hang"));
        for (var hour = 0; hour < 3; hour++)
        {
            _clock.Advance(TimeSpan.FromHours(1));
            await RunAsync();
        }

        var tasks = await FindTasksAsync();
        (tasks.Count(task => task.State != TaskState.Waiting), tasks.Count(task => task.State == TaskState.Waiting)).ShouldBe((running, waiting));
        foreach (var task in tasks) await node.Get<TaskClient>().CancelAsync(new CancelTasks { TaskId = task.Request.Id });
    }

    [Theory]
    [InlineData(OverlapPolicy.Skip, 5)]
    [InlineData(OverlapPolicy.Wait, 5)]
    [InlineData(OverlapPolicy.Allow, 0)]
    public async Task With_missed_all_each_due_time_of_an_outage_gets_its_task(OverlapPolicy overlap, int waiting)
    {
        await AddAsync("0 * * * *", schedule => (schedule.Missed, schedule.Overlap, schedule.Task.Capability) = (MissedPolicy.All, overlap, "hang"));
        _clock.Advance(TimeSpan.FromSeconds(31));
        await RunAsync();

        // The first task still runs, and the last due time is too recent to count as missed.
        _clock.Advance(TimeSpan.FromHours(5));
        await RunAsync();

        var tasks = await FindTasksAsync();
        (tasks.Count, tasks.Count(task => task.State == TaskState.Waiting)).ShouldBe((6, waiting));
        foreach (var task in tasks.Reverse()) await node.Get<TaskClient>().CancelAsync(new CancelTasks { TaskId = task.Request.Id });
    }

    [Fact]
    public async Task With_missed_all_a_short_delay_loses_nothing_and_adds_nothing_behind_a_slow_task()
    {
        await AddAsync("every 10s", schedule => (schedule.Missed, schedule.Task.Capability) = (MissedPolicy.All, "hang"));
        for (var delay = 0; delay < 2; delay++)
        {
            _clock.Advance(TimeSpan.FromSeconds(30));
            await RunAsync();
        }

        var tasks = await FindTasksAsync();
        tasks.Count.ShouldBe(3);
        foreach (var task in tasks.Reverse()) await node.Get<TaskClient>().CancelAsync(new CancelTasks { TaskId = task.Request.Id });
    }

    [Fact]
    [NotUnder(Profile.Tenant, "The schedules that a program declares have no tenant.")]
    public async Task After_an_outage_missed_times_wait_for_agents_that_are_still_starting()
    {
        var declared = Create("0 * * * *");
        declared.Task.Capability = "starting";
        await Schedules.TryDeclareAsync(_name, declared, default);
        _clock.Advance(TimeSpan.FromHours(2.5));

        await RunAsync(runningSince: _clock.GetUtcNow());

        var schedule = await Schedules.GetAsync(_name);
        (schedule.Failures, schedule.IsLate).ShouldBe((0, true));
    }

    [Fact]
    [NotUnder(Profile.Tenant, "The schedules that a program declares have no tenant.")]
    public async Task Times_that_can_be_read_in_two_ways_are_refused_unless_the_schedule_has_them_already()
    {
        const string Times = "0 0 7 ? * 2";
        (await Should.ThrowAsync<AgentNetException>(AddAsync(Times))).Code.ShouldBe("invalid-schedule");

        // As an earlier release has stored it. The day is a Tuesday.
        await Schedules.TryDeclareAsync(_name, Create(Times), default);
        await AddAsync(Times, schedule => schedule.Task.Input = Payload.FromObject("costs"));
        _clock.Advance(TimeSpan.FromSeconds(31));
        await RunAsync();
        (await FindTasksAsync()).ShouldHaveSingleItem();
    }

    [Fact]
    public async Task An_expression_of_AWS_is_stored_in_a_form_that_earlier_releases_read_rightly()
    {
        await AddAsync("0 12 * * ? *");
        (await Schedules.GetAsync(_name)).Definition.Times.ShouldBe("0 12 * * *");
    }

    [Fact]
    [NotUnder(Profile.Tenant, "The schedules that a program declares have no tenant.")]
    public async Task The_input_in_the_settings_gets_the_types_that_the_capability_takes()
    {
        await RegisterAsync(new ScheduleOptions { Cron = "@daily", Capability = "mail", Input = { ["zip"] = "10115" } });
        (await Schedules.GetAsync(_name)).Definition.Task.Input.ShouldBe(Payload.FromObject(new { zip = "10115" }));
    }

    [Fact]
    public async Task A_paused_schedule_makes_up_for_nothing()
    {
        await AddAsync("0 * * * *", schedule => schedule.Missed = MissedPolicy.All);
        await Schedules.PauseAsync(_name);
        _clock.Advance(TimeSpan.FromHours(3));
        await RunAsync();
        await Schedules.ResumeAsync(_name);
        await RunAsync();
        (await FindTasksAsync()).ShouldBeEmpty();

        _clock.Advance(TimeSpan.FromHours(1));
        await RunAsync();
        (await FindTasksAsync()).Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_changed_schedule_begins_with_its_next_time()
    {
        await AddAsync("0 12 * * *");
        await AddAsync("0 6 * * *");
        await RunAsync();
        (await FindTasksAsync()).ShouldBeEmpty("6:00 was before the change");

        // Only the input changes, at the moment at which it is due.
        _clock.Advance(TimeSpan.FromHours(23.1));
        await AddAsync("0 6 * * *", schedule => schedule.Task.Input = Payload.FromObject("costs"));
        await RunAsync();
        (await FindTasksAsync()).ShouldHaveSingleItem().Request.Input.ShouldBe(Payload.FromObject("costs"));
    }

    [Fact]
    [NotUnder(Profile.Tenant, "The schedules that a program declares have no tenant.")]
    public async Task A_capability_that_no_longer_exists_is_awaited_for_a_moment_and_then_counts_as_failure()
    {
        var declared = Create("0 * * * *");
        (declared.Task.Capability, declared.Service) = ("gone", "shop");
        await Schedules.TryDeclareAsync(_name, declared, default);

        _clock.Advance(TimeSpan.FromSeconds(40));
        await RunAsync();
        (await Schedules.GetAsync(_name)).Failures.ShouldBe(0, "its node may be starting");

        _clock.Advance(TimeSpan.FromSeconds(80));
        await RunAsync();
        _clock.Advance(TimeSpan.FromHours(1));
        await RunAsync();

        var schedule = (await Schedules.FindTroubledAsync(10, default)).ShouldHaveSingleItem();
        (schedule.IsFailing, schedule.IsLate, schedule.Problem?.Code).ShouldBe((true, false, "unknown-capability"));
    }

    [Fact]
    public async Task The_schedule_of_a_blocked_client_stops()
    {
        var (state, client) = (node.Get<SharedState>(), $"client of {_name}");
        await AddAsync("0 * * * *", schedule => schedule.Task.Client = client);
        await state.SetFieldAsync(ScheduleRights.BlockedClients, client, "");
        _clock.Advance(TimeSpan.FromSeconds(31));
        await RunAsync();
        (await Schedules.GetAsync(_name)).Problem?.Code.ShouldBe("client-blocked");

        await state.DeleteFieldAsync(ScheduleRights.BlockedClients, client);
        _clock.Advance(TimeSpan.FromHours(1));
        await RunAsync();
        (await FindTasksAsync()).ShouldHaveSingleItem().Request.Client.ShouldBe(client);
    }

    [Fact]
    [NotUnder(Profile.Tenant, "The schedules that a program declares have no tenant.")]
    public async Task A_program_and_a_client_do_not_take_each_other_s_schedules()
    {
        await AddAsync("0 7 * * *");
        var declared = Create("0 8 * * *");
        declared.Service = "shop";
        (await Schedules.TryDeclareAsync(_name, declared, default)).ShouldBeFalse();
        (await Schedules.GetAsync(_name)).Definition.Times.ShouldBe("0 7 * * *");

        await Schedules.RemoveAsync(_name);
        (await Schedules.TryDeclareAsync(_name, declared, default)).ShouldBeTrue();
        (await Should.ThrowAsync<AgentNetException>(AddAsync("0 7 * * *"))).Code.ShouldBe("schedule-declared");
    }

    [Fact]
    [NotUnder(Profile.Tenant, "The schedules that a program declares have no tenant.")]
    public async Task What_a_program_declares_stays_paused_and_disappears_with_the_code()
    {
        await RegisterAsync(new ScheduleOptions { Cron = "0 8 * * *", Capability = "report", Text = "sales" });
        (await Schedules.GetAsync(_name)).Definition.Service.ShouldBe("shop");

        await Schedules.PauseAsync(_name);
        await RegisterAsync(new ScheduleOptions { Cron = "0 9 * * *", Capability = "report", Text = "sales" });
        var changed = await Schedules.GetAsync(_name);
        (changed.Definition.Times, changed.IsPaused).ShouldBe(("0 9 * * *", true));

        await RegisterAsync();
        (await Should.ThrowAsync<AgentNetException>(Schedules.GetAsync(_name))).Code.ShouldBe("unknown-schedule");
    }

    private async Task RegisterAsync(params ScheduleOptions[] declared)
    {
        var options = new AgentNetOptions { Service = "shop", Schedules = declared.ToDictionary(_ => _name) };
        using var registration = new ScheduleRegistration(
            new AgentCatalog(), options, Schedules, Store, node.Get<ActorSystem>(), node.Get<AgentRegistry>(), _clock, NullLogger<ScheduleRegistration>.Instance);
        await registration.RegisterAsync(default);
    }

    private async Task AddAsync(string times, Action<Schedule>? configure = null)
    {
        var schedule = Create(times);
        configure?.Invoke(schedule);
        await Schedules.SaveAsync(_name, schedule);
    }

    private static Schedule Create(string times) => new() { Times = times, Zone = "UTC", Task = new TaskRequest { Capability = "report", Input = Payload.FromObject("sales") } };

    private Task RunAsync(DateTimeOffset runningSince = default) =>
        new ScheduleRunner(Store, node.Get<TaskClient>(), node.Get<ScheduleRights>(), _clock, NullLogger<ScheduleRunner>.Instance)
            .RunAsync(runningSince, default);

    /// <summary>Returns the tasks of the schedule, the oldest first.</summary>
    private async Task<IReadOnlyList<TaskInfo>> FindTasksAsync() =>
        [.. (await node.Get<TaskClient>().FindAsync(new FindTasks { Labels = { $"schedule={_name}" }, Limit = 100 })).OrderBy(task => task.Request.Id)];

    private ScheduleStore OpenStore()
    {
        var database = _folder.CreateDatabase();
        database.Initialize();
        return new ScheduleStore(database);
    }

    public sealed record Address(string Zip);

    public sealed class Node : IAsyncLifetime
    {
        private LocalCluster _network = null!;

        public T Get<T>()
            where T : notnull => _network.Get<T>();

        public async Task InitializeAsync() => _network = await LocalCluster.StartAsync(1, net => net
            .AddAgent("reporter", "report", (string topic, TaskContext context) => $"{topic} of {context.DueAt:yyyy-MM-dd HH:mm}")
            .AddAgent("mailer", "mail", (Address address) => address.Zip)
            .AddAgent("hanger", "hang", (string _, CancellationToken stop) => Task.Delay(Timeout.Infinite, stop)));

        public Task DisposeAsync() => _network.DisposeAsync().AsTask();
    }
}
