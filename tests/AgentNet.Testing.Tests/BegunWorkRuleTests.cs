using System.Collections.Concurrent;
using AgentNet.Agents;
using AgentNet.Audit;
using AgentNet.Common.Tenants;
using AgentNet.Groups;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.People;
using AgentNet.Schedules;
using AgentNet.Signals;
using AgentNet.Tasks;
using AgentNet.Tasks.Client;
using AgentNet.Workflows;
using Microsoft.Agents.AI;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

/// <summary>The table of docs/secure/call-rules.md: rules judge each way in which an agent can begin work.</summary>
public sealed class BegunWorkRuleTests : IDisposable
{
    private const string Text = "order 7";
    private const string Begun = "begun", Refused = "refused", Approved = "begun after an approval", CannotWait = "cannot wait";

    // These networks have the newest defaults under each profile, so a call is judged again after its last yes.
    private const int Rechecks = 1;

    private static readonly CallVerdict Refusal = CallVerdict.Refuse("Not today.");
    private static readonly CallVerdict Ask = CallVerdict.Ask(Addressee.Role("staff"));
    private static readonly string[] Places = ["task", "handler", "durable handler"];

    private static readonly Row[] Table =
    [
        new("client", Way.Task, work => work.Tasks.SubmitAsync(Request())),
        new("client without the origin", Way.Task, work => DetachAsync(() => work.Tasks.SubmitAsync(Request()))),
        new("outbox", Way.Task, work => AddToOutboxAsync(work.Get<OutboxDb>())),
        new("thread", Way.Task, work => work.Get<ThreadClient>().PostAsync("bank@main", NewTaskId.Create(), Text, "Title")),
        new("stage", Way.Task, work => RunWorkflowAsync(work.Tasks)) { Waits = true },
        new("keyed agent without the origin", Way.KeyedAgent, work => DetachAsync(() => work.Bank.RunAsync(Text))),
        new("durable message", Way.DurableMessage, work => work.Context.SendDurableAsync("bank", "refund", Text)),
        new("durable message of a client", Way.DurableMessage, work =>
            work.Get<MessageClient>().SendDurableAsync("bank", "refund", Text)),
        new("durable broadcast", Way.DurableMessage, work => work.Context.BroadcastDurableAsync("refund", Text)),
        new("message", Way.Message, work => work.Context.SendAsync("bank", "refund", Text)),
        new("message from another flow", Way.Message, work => InOtherFlowAsync(() => work.Context.SendAsync("bank", "refund", Text))),
        new("request", Way.Message, work => work.Context.RequestAsync<string>("bank", "refund", Text)),
        new("broadcast", Way.Message, work => work.Context.BroadcastAsync("refund", Text)),
        new("signal", Way.Trigger, work => work.Get<SignalClient>().SendAsync("returned", "key", Text)),
        new("schedule", Way.Schedule, work =>
            work.Get<ScheduleClient>().SaveAsync("once", new Schedule { Times = "every 1h", Task = Request() })),

        // An allowed call gets as far as the groups, which a test network lacks.
        new("bid", Way.Bid, work => work.Get<BiddingClient>().CallAsync("banks", "call", "refund", Text))
        {
            Allowed = "invalid-request",
        },
    ];

    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<PendingCall> _judged = [];
    private readonly Script _script = new();
    private CallVerdict _verdict = CallVerdict.Allow;

    public static TheoryData<string> Ways => [.. Table.Select(row => row.Name)];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Each_way_has_a_row() => Enum.GetValues<Way>().Except(Table.Select(row => row.Way)).ShouldBeEmpty();

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_rule_allows_refuses_and_asks_once_for_each_way(string way)
    {
        var row = Table.Single(row => row.Name == way);
        await using var network = await StartAsync();

        foreach (var place in Places)
        {
            (await TryAsync(network, place, row.Begin, CallVerdict.Allow)).ShouldBe(row.Allowed, place);
            (await TryAsync(network, place, row.Begin, Refusal)).ShouldBe(Refused, place);
            (await TryAsync(network, place, row.Begin, Ask)).ShouldBe(row.Waits ? Approved : CannotWait, place);
        }

        _judged.Count.ShouldBe((row.Waits ? 3 + Rechecks : 3) * Places.Length);
        _judged.ShouldAllBe(call => call.Arguments.Json.GetString() == Text);
        var audit = await network.Services.GetRequiredService<AuditLog>().FindAsync(new FindAudit());
        audit.Where(found => found.Entry.Action == "tasks.use.refund").Sum(found => found.Count).ShouldBe(_judged.Count);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task The_defaults_of_0_3_leave_each_way_unjudged(string way)
    {
        var row = Table.Single(row => row.Name == way);
        await using var network = await StartAsync("0.3");

        foreach (var place in Places) (await TryAsync(network, place, row.Begin, Refusal)).ShouldBe(row.Allowed, place);

        _judged.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_call_and_a_keyed_agent_are_judged_once()
    {
        await using var network = await StartAsync();

        (await TryAsync(network, "task", work => work.Task.CallAsync<string>("refund", Text), Ask)).ShouldBe(Approved);
        foreach (var place in Places)
            (await TryAsync(network, place, work => work.Bank.RunAsync(Text), CallVerdict.Allow)).ShouldBe(Begun);

        _judged.Count.ShouldBe(1 + Rechecks + Places.Length);
    }

    [Fact]
    public async Task Clients_handlers_and_undos_pass_no_rule()
    {
        await using var network = await StartAsync();
        _verdict = Refusal;

        (await (await network.SubmitAsync<string>("refund", Text)).ResultAsync()).ShouldBe(Text);
        (await TryAsync(network, "task", work => work.Context.RequestAsync<object>("shop", "refund", Text), Refusal))
            .ShouldBe("nothing");
        (await TryAsync(network, "task", work => work.Context.SendDurableAsync("shop", "refund", Text), Refusal))
            .ShouldBe("nothing");
        (await TryAsync(network, "task", FailAfterStepAsync, Refusal)).ShouldBe(Begun);

        _judged.ShouldBeEmpty();

        static async Task FailAfterStepAsync(Site work)
        {
            await work.Task.Steps.OnceAsync("charge", () => Task.FromResult(1), undo: _ => work.Tasks.SubmitAsync(Request()));
            throw new PermanentTaskException("sold-out", "There is none left.");
        }
    }

    [Fact]
    public async Task A_batch_is_refused_as_a_whole_and_its_tasks_see_each_other()
    {
        await using var network = await StartAsync(rule: call => call.Earlier.Count < 2 ? CallVerdict.Allow : Refusal);

        foreach (var place in Places)
            (await TryAsync(network, place, work => work.Tasks.SubmitAsync([Request(), Request(), Request()]), Refusal))
                .ShouldBe(Refused);

        _judged.Count.ShouldBe(3 * Places.Length);
    }

    [Theory]
    [InlineData("task")]
    [InlineData("durable handler")]
    public async Task A_later_attempt_does_not_refuse_what_has_begun(string place)
    {
        await using var network = await StartAsync();
        var attempts = 0;

        (await TryAsync(network, place, BeginAndFailOnceAsync, CallVerdict.Allow)).ShouldBe("2 begun");

        attempts.ShouldBe(2);
        _judged.Count.ShouldBe(2);

        async Task BeginAndFailOnceAsync(Site work)
        {
            await work.Tasks.SubmitAsync(new TaskRequest(Request()) { Id = "refund-7" });
            await work.Context.SendDurableAsync("bank", "refund", Text);
            _verdict = Refusal;
            if (++attempts == 1) throw new IOException("The disk is full.");
        }
    }

    [Fact]
    public async Task A_message_keeps_its_verdict_after_a_sleep()
    {
        await using var network = await StartAsync();

        (await TryAsync(network, "task", SendAndSleepAsync, CallVerdict.Allow)).ShouldBe("2 begun");

        _judged.Count.ShouldBe(1);

        async Task SendAndSleepAsync(Site work)
        {
            await work.Context.SendAsync("bank", "refund", Text);
            _verdict = Refusal;
            await work.Task.DelayAsync(TimeSpan.FromMinutes(30));
        }
    }

    [Theory]
    [InlineData("yes")]
    [InlineData("no")]
    public async Task A_workflow_sleeps_until_each_role_has_answered_and_its_other_tasks_run(string ofLegal)
    {
        await using var network = await StartAsync(rule: call => call.Arguments.Json.GetString() switch
        {
            "large" => Ask.Combine(CallVerdict.Ask(Addressee.Role("legal"))),
            "huge" => Refusal,
            _ => CallVerdict.Allow,
        });
        var run = network.GetTask<string>((await TasksOf(network).SubmitAsync(Workflow("small", "huge", "large"))).Id);
        await network.AdvanceAsync(Networks.Day);

        (await run.GetAsync()).AsleepSince.ShouldBePositive();
        _script.Paid.ShouldBe(["small"]);
        (await network.AnswerAsync("yes")).Text.ShouldBe("Approve refund (\"large\")?");
        _script.Paid.ShouldBe(["small"]);
        (await network.AnswerAsync(ofLegal)).Addressee.ShouldBe(Addressee.Role("legal"));

        var ended = await run.GetAsync();
        ended.State.ShouldBe(ofLegal == "yes" ? TaskState.Completed : TaskState.Failed);
        (ended.Problem?.Code).ShouldBe(ofLegal == "yes" ? null : "not-allowed");
        _script.Paid.ShouldBe(ofLegal == "yes" ? ["small", "large"] : ["small"]);
        _judged.Count.ShouldBe(ofLegal == "yes" ? 3 + Rechecks : 3);
    }

    private static TaskClient TasksOf(TestNetwork network) => network.Services.GetRequiredService<TaskClient>();

    private static TaskRequest Request() => new() { Capability = "refund", Input = Payload.FromObject(Text) };

    /// <summary>Returns a run with an independent stage for each input. The last one is its output.</summary>
    private static TaskRequest Workflow(params string[] inputs)
    {
        var stages = inputs.Select((input, index) => $"  - id: s{index}\n    capability: refund\n    input: {input}\n");
        return WorkflowFile.Parse($"name: refunds\nstages:\n{string.Concat(stages)}", "refunds").ToTask("", []);
    }

    private static async Task RunWorkflowAsync(TaskClient tasks)
    {
        if (await tasks.RunAsync(Workflow(Text)) is { Problem: { } problem }) throw new AgentNetException(problem);
    }

    private static async Task DetachAsync(Func<Task> begin)
    {
        using (CurrentOrigin.Suppress()) await begin();
    }

    /// <summary>Drops the guard, as a thread without the execution context of the agent would.</summary>
    private static Task InOtherFlowAsync(Func<Task> begin)
    {
        using (WorkGuard.Use(null)) return begin();
    }

    private static Task<int> AddToOutboxAsync(OutboxDb db)
    {
        db.SubmitTask("refund", Text);
        return db.SaveChangesAsync();
    }

    private async Task<TestNetwork> StartAsync(string defaults = TestDefaults.Newest, Func<PendingCall, CallVerdict>? rule = null)
    {
        var database = $"Data Source={_folder["outbox.db"]};Pooling=false";
        await using (var db = new OutboxDb(new DbContextOptionsBuilder<OutboxDb>().UseSqlite(database).Options))
            await db.Database.EnsureCreatedAsync();

        var options = new TestNetworkOptions
        {
            StartTime = Networks.Monday,
            Settings =
            {
                ["AgentNet:Defaults"] = defaults,
                ["AgentNet:Triggers:refund:Signal"] = "returned",
                ["AgentNet:Triggers:refund:Capability"] = "refund",
            },
        };
        return await TestNetwork.StartAsync(
            net => net.AddAgent<Shop>().AddAgent<Bank>().AddOutbox<OutboxDb>().AddCallRule("refund", Decide)
                .Services.AddSingleton(_script).AddDbContext<OutboxDb>(db => db.UseSqlite(database)),
            options);

        CallVerdict Decide(PendingCall call)
        {
            _judged.Enqueue(call);
            return rule?.Invoke(call) ?? _verdict;
        }
    }

    /// <summary>Begins work in the shop, approves it if asked, and describes what has become of it.</summary>
    private async Task<string> TryAsync(TestNetwork network, string place, Func<Site, Task> begin, CallVerdict verdict)
    {
        _verdict = verdict;
        _script.Begin = begin;
        _script.Error = null;
        var messages = network.Services.GetRequiredService<MessageClient>();
        var schedules = network.Services.GetRequiredService<ScheduleClient>();
        var before = await CountAsync();

        await (place switch
        {
            "task" => network.SubmitAsync<object>("sell"),
            "handler" => messages.SendAsync("shop", "sold"),
            _ => messages.SendDurableAsync("shop", "sold"),
        });
        await network.AdvanceAsync(TimeSpan.Zero);
        var asks = await CountAsync() == before && (await network.Services.GetRequiredService<InboxClient>().GetAsync()).Count > 0;
        if (asks) await network.AnswerAsync("yes");
        await network.AdvanceAsync(TimeSpan.FromHours(1));
        foreach (var schedule in await schedules.GetAllAsync()) await schedules.RemoveAsync(schedule.Name);

        return (await CountAsync() - before, _script.Error) switch
        {
            (0, null) => "nothing",
            (1, null) => asks ? Approved : Begun,
            (var count, null) => $"{count} begun",
            (0, { Code: "not-allowed" } error) when error.Message.EndsWith("Not today.", StringComparison.Ordinal) => Refused,
            (0, { Code: "not-allowed" } error) when error.Message.Contains("CallAsync", StringComparison.Ordinal) => CannotWait,
            (0, { } error) => error.Code,
            (var count, { } error) => $"{count} begun, and {error.Message}",
        };

        async Task<int> CountAsync() => (await TasksOf(network).FindAsync(new FindTasks { Capability = "refund", Limit = 100 })).Count;
    }

    private sealed record Row(string Name, Way Way, Func<Site, Task> Begin)
    {
        public string Allowed { get; init; } = Begun;

        public bool Waits { get; init; }
    }

    /// <summary>What the code of the shop has at hand.</summary>
    private sealed record Site(AgentContext Context, IServiceProvider Services)
    {
        public TaskContext Task => (TaskContext)Context;

        public TaskClient Tasks => Get<TaskClient>();

        public AIAgent Bank => Services.GetRequiredKeyedService<AIAgent>("bank");

        public T Get<T>()
            where T : notnull => Services.GetRequiredService<T>();
    }

    private sealed class Script
    {
        public Func<Site, Task> Begin { get; set; } = null!;

        public AgentNetException? Error { get; set; }

        public ConcurrentQueue<string> Paid { get; } = [];
    }

    [Agent("shop", Instances = 1)]
    private sealed class Shop(Script script, IServiceProvider services)
    {
        [Capability("sell")]
        public Task SellAsync(TaskContext context) => BeginAsync(context);

        [MessageHandler("sold")]
        public Task SoldAsync(MessageContext context) => BeginAsync(context);

        [MessageHandler("refund")]
        public string NoteRefund(string order) => order;

        private async Task BeginAsync(AgentContext context)
        {
            try
            {
                await script.Begin(new Site(context, services));
            }
            catch (AgentNetException refused)
            {
                script.Error = refused;
            }
        }
    }

    [Agent("bank", Instances = 1)]
    private sealed class Bank(Script script)
    {
        [Capability("refund")]
        public string Refund(string order)
        {
            script.Paid.Enqueue(order);
            return order;
        }
    }

    private sealed class OutboxDb(DbContextOptions<OutboxDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddAgentNetOutbox();
    }
}
