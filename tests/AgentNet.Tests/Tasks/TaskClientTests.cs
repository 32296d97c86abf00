using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using LinqToDB;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Tests.Tasks;

[Trait("Suite", "Smoke")]
public sealed class TaskClientTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly IHost _host;

    public TaskClientTests()
    {
        var builder = TestHost.CreateBuilder(_folder.Path);
        builder.UseProfile();
        builder.AddAgentNet(net => net.AddAgent<Adder>());
        _host = builder.Build();
    }

    private TaskClient Tasks => _host.Services.GetRequiredService<TaskClient>();

    [Fact]
    public async Task A_program_gives_work_to_its_agents_as_soon_as_it_has_started()
    {
        var first = await Tasks.RunAsync(Add(1, 2, 3));

        (await Tasks.ReadAsync<int>(first.Result)).ShouldBe(6);
    }

    [Fact]
    [NotUnder(Profile.Tight, "Its batches are larger than the limit of a tenant.")]
    public async Task Ended_tasks_are_counted_once_also_while_they_are_stored()
    {
        for (var count = 100; count <= 500; count += 100)
        {
            var batch = await Tasks.SubmitAsync([.. Enumerable.Range(0, 100).Select(number => Add(number))]);
            await Task.WhenAll(batch.Select(task => Tasks.WaitAsync(task.Id)));
            do (await Tasks.CountAsync(new FindTasks())).ShouldBe(count);
            while ((await Tasks.GetStatisticsAsync()).Unstored > 0);
        }
    }

    [Fact]
    public async Task A_paused_agent_gets_no_work_until_it_is_resumed()
    {
        await Tasks.RunAsync(Add(1));
        var agents = _host.Services.GetRequiredService<AgentClient>();

        await agents.PauseAsync("adder", "lunch");
        await Wait.UntilAsync(() => agents.Find("adder")[0].Status, value => value != AgentStatus.Active);
        var task = await Tasks.SubmitAsync(Add(2, 2));
        (await Tasks.GetAsync(task.Id)).State.ShouldBe(TaskState.Pending);

        await agents.ResumeAsync("adder");
        (await Tasks.WaitAsync(task.Id)).State.ShouldBe(TaskState.Completed);
    }

    [Fact]
    public async Task Nothing_is_left_of_a_task_that_is_refused()
    {
        var task = new TaskRequest(Add(new int[10_000])) { Id = "refused", Dependencies = { "nobody" } };

        (await Should.ThrowAsync<AgentNetException>(() => Tasks.SubmitAsync(task))).Code.ShouldBe("dependency-unknown");

        using var database = _host.Services.GetRequiredService<Database>().Open();
        database.GetTable<PayloadRow>().Count(row => row.Owner == "refused").ShouldBe(0);
    }

    [Fact]
    public async Task Sub_tasks_are_found_by_their_parent_and_not_by_their_id()
    {
        var question = new TaskRequest { Capability = "ask-person", Input = Payload.FromObject(new { text = "Go on?" }) };
        await Tasks.SubmitAsync([new(question) { Id = "a" }, new(question) { Id = "a.other" }]);
        await Tasks.SubmitAsync(new TaskRequest(question) { Id = "child", ParentId = "a" });
        await Tasks.SubmitAsync(new TaskRequest(question) { Id = "grandchild", ParentId = "child" });

        await ShouldFindAsync("child", "grandchild");
        await Tasks.CancelAsync(new CancelTasks { TaskId = "child" });
        var store = _host.Services.GetRequiredService<TaskStore>();
        await Wait.UntilAsync(() => store.FindAsync(TestProfile.Stored("grandchild")), found => found is not null);
        await ShouldFindAsync("child", "grandchild");

        async Task ShouldFindAsync(params string[] ids)
        {
            (await Tasks.FindAsync(new FindTasks { BelowIds = { "a" }, Limit = 10 })).Select(task => task.Request.Id).ShouldBe(ids, ignoreOrder: true);
            var tree = await Tasks.GetTreeAsync("a");
            ((string[])["a", .. ids]).ShouldAllBe(id => tree.Contains(id));
            tree.Contains("a.other").ShouldBeFalse();
        }
    }

    [Fact]
    [NotUnder(Profile.Tight, "Its batches are larger than the limit of a tenant.")]
    public async Task Tasks_that_fit_no_single_answer_are_all_found()
    {
        // The first one stays open, and so do those that depend on it.
        var first = await Tasks.SubmitAsync(new TaskRequest { Capability = "ask-person", Input = Payload.FromObject(new { text = "Go on?" }) });
        for (var batch = 0; batch < 2; batch++)
            await Tasks.SubmitAsync([.. Enumerable.Range(0, 150).Select(_ => new TaskRequest(Add(new int[7_500])) { BatchId = "large", Dependencies = { first.Id } })]);

        (await Tasks.FindAsync(new FindTasks { BatchId = "large", Limit = 1_000 })).Count.ShouldBe(300);
        (await Tasks.FindAsync(new FindTasks { BatchId = "large", Limit = 200 })).Count.ShouldBe(200);
    }

    [Fact]
    public void An_answer_fits_a_frame()
    {
        TaskInfo[] tasks = [.. Enumerable.Range(1, 300).Select(number => new TaskInfo { Number = number, Request = Add(new int[7_500]) })];

        var found = TasksFound.Of(tasks, new FindTasks { Limit = 1_000 });

        found.CalculateSize().ShouldBeInRange(1 << 20, 4 << 20);
        (found.Count, found.IsCut, found.Tasks[0].Number).ShouldBe((300, true, 300));
        TasksFound.Of([new TaskInfo { Number = 1, Request = Add(new int[2_000_000]) }], new FindTasks { Limit = 1 })
            .ShouldSatisfyAllConditions(one => one.Tasks.Count.ShouldBe(1), one => one.IsCut.ShouldBeFalse());
    }

    public Task InitializeAsync() => _host.StartNodeAsync();

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_task_sleeps_until_its_time_and_then_its_method_runs_again()
    {
        var ended = await Tasks.RunAsync(new TaskRequest { Id = "nap", Capability = "nap", Input = Payload.FromObject(1), MaxRetries = 0 });

        (await Tasks.ReadAsync<int>(ended.Result)).ShouldBe(2);
        var attempts = (await Tasks.GetAsync("nap")).Attempts;
        attempts.Count.ShouldBe(2);
        (attempts[1].AssignedAt - attempts[0].StartedAt).ShouldBeGreaterThanOrEqualTo((long)Adder.Nap.TotalMilliseconds);
    }

    [Theory]
    [InlineData("")]
    [InlineData("acme")]
    public async Task An_agent_wakes_a_task_with_a_signal(string tenant)
    {
        using var scope = Tenant.UseOrAll(tenant);
        var task = await Tasks.SubmitAsync(new TaskRequest { Capability = "listen", Input = Payload.FromObject(1) });
        await Wait.UntilAsync(() => Tasks.GetAsync(task.Id), info => info.AsleepSince > 0);

        (await Tasks.RunAsync(new TaskRequest { Capability = "ring", Input = Payload.FromObject(1) })).State.ShouldBe(TaskState.Completed);

        (await Tasks.ReadAsync<string>((await Tasks.WaitAsync(task.Id)).Result)).ShouldBe("ding");
    }

    [Fact]
    public async Task Sleeping_tasks_in_the_store_can_be_found_started_changed_and_cancelled()
    {
        var later = DateTimeOffset.UtcNow.AddDays(3).ToUnixTimeMilliseconds();
        await Tasks.SubmitAsync([.. ((string[])["a", "b", "c", "d"]).Select(id => new TaskRequest(Add(1, 2)) { Id = id, StartAt = later, BatchId = id == "d" ? "batch" : "" })]);
        var store = _host.Services.GetRequiredService<TaskStore>();
        await Wait.UntilAsync(() => store.CountAsync(new FindTasks()), count => count == 4);

        (await Tasks.FindAsync(new FindTasks { States = { TaskState.Pending }, Limit = 10 })).Select(task => task.Request.Id).ShouldBe(["d", "c", "b", "a"]);
        (await Tasks.GetStatisticsAsync()).ShouldSatisfyAllConditions(now => now.Sleeping.ShouldBe(4), now => now.Pending.ShouldBe(0));
        (await Tasks.SubmitAsync(new TaskRequest(Add(1, 2)) { Id = "a" })).Existing.ShouldBeTrue();

        await Tasks.SubmitAsync(new TaskRequest(Add(3)) { Id = "next", Dependencies = { "a" } });
        (await Tasks.GetAsync("next")).State.ShouldBe(TaskState.Waiting);
        await Tasks.StartAsync("a");
        (await Tasks.WaitAsync("next")).State.ShouldBe(TaskState.Completed);
        await Tasks.ChangePriorityAsync("b", 9);
        (await Tasks.GetAsync("b")).Priority.ShouldBe(9);
        (await Tasks.CancelAsync(new CancelTasks { TaskId = "c" })).ShouldBe(1);
        (await Tasks.CancelAsync(new CancelTasks { BatchId = "batch" })).ShouldBe(1);

        // The task whose priority has changed sleeps in the coordinator's memory, where a tenant counts it as pending.
        using (Tenant.UseAll()) (await Tasks.GetStatisticsAsync()).Sleeping.ShouldBe(1);
    }

    private static TaskRequest Add(params int[] numbers) => new() { Capability = "add", Input = Payload.FromObject(numbers) };

    [Agent("adder", Instances = 1)]
    private sealed class Adder
    {
        [Capability("add")]
        public int Add(int[] numbers) => numbers.Sum();

        // If a busy machine pauses the method for this long, the time has passed, and the task need not sleep.
        public static TimeSpan Nap { get; } = TimeSpan.FromSeconds(2);

        [Capability("listen")]
        public async Task<string?> ListenAsync(int _, TaskContext context) => await context.WaitForAsync<string>("bell", "1");

        [Capability("ring")]
        public Task RingAsync(int _, TaskContext context) => context.SignalAsync("bell", "1", "ding");

        [Capability("nap")]
        public async Task<int> NapAsync(int _, TaskContext context)
        {
            try
            {
                await context.TaskHistory.SleepAsync(context.GetUtcNow() + Nap, ["bell/1"]);
            }
            catch (Exception)
            {
                // Code that catches too much.
            }

            return context.Attempt;
        }
    }
}
