using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Tests.Storage;
using LinqToDB.Async;

namespace AgentNet.Tests.Tasks;

/// <summary>Orders whose sub-tasks wait, on a node with its store.</summary>
public sealed class SleepingTreeTests : IAsyncLifetime
{
    private static readonly (string, string) NewDefaults = ("AgentNet:Defaults", TestDefaults.Newest);

    private readonly LocalCluster _network = new(net => net.AddAgent<Shop>());

    private TaskClient Tasks => _network.Get<TaskClient>();

    private InboxClient Inbox => _network.Get<InboxClient>();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Fact]
    public async Task Orders_that_wait_for_their_payments_leave_room_for_others_and_continue_after_a_restart()
    {
        var settings = ((string, string)[])[NewDefaults, ("AgentNet:Tasks:MaxOpen", "4")];
        await StartAsync(settings);
        var ids = Enumerable.Range(0, 6).Select(number => $"order-{number}").ToList();
        foreach (var id in ids) await OrderAsync(id, "await-payment");

        await _network.RestartAsync(settings);
        await _network.Nodes[0].UntilReadyAsync();
        foreach (var id in ids) await _network.Get<SignalClient>().SendAsync("paid", id, $"{id} is paid");

        foreach (var id in ids) (await ResultAsync(id)).ShouldBe($"{id} is paid");
        (await Tasks.GetAsync(ids[0])).AttemptCount.ShouldBe(2);
    }

    [Fact]
    public async Task The_inbox_lists_the_question_of_a_stored_tree_until_it_is_answered()
    {
        await StartAsync(NewDefaults);
        var events = await Tasks.FollowAsync();
        await OrderAsync("order", "approve", tasks: 3);

        var question = (await Inbox.GetAsync()).ShouldHaveSingleItem();
        (question.Text, question.AgentId).ShouldBe(("Ship order?", "shop-1"));
        (await Inbox.GetAsync("order")).ShouldHaveSingleItem();
        await Inbox.AnswerAsync(question.Id, "yes");

        (await Inbox.GetAsync()).ShouldBeEmpty();
        (await ResultAsync("order")).ShouldBe("True");
        var wakings = 0;
        await foreach (var happened in events)
        {
            if (happened is { TaskId: "order", Ended: not null }) break;
            if (happened is { TaskId: "order", Woken: not null } or { HasTreeStored: true }) wakings++;
        }

        wakings.ShouldBe(1, "Leaving and returning are no events for clients.");
    }

    [Fact]
    public async Task Forgetting_a_person_ends_and_deletes_their_stored_tree()
    {
        await StartAsync(NewDefaults);
        await OrderAsync("order", "approve", tasks: 3, person: "ada");

        await _network.Get<ConversationClient>().ForgetPersonAsync("ada");

        (await Tasks.FindAsync(new FindTasks { Limit = 10 })).ShouldBeEmpty();
        (await Inbox.GetAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_retention_keeps_a_stored_tree_with_its_question()
    {
        await StartAsync(NewDefaults);
        await OrderAsync("order", "approve", tasks: 3);

        await _network.Get<TaskStore>().DeleteAsync(DateTimeOffset.UtcNow.AddYears(1));

        await Inbox.AnswerAsync((await Inbox.GetAsync()).Single().Id, "no");
        (await ResultAsync("order")).ShouldBe("False");
    }

    [Fact]
    public async Task Without_the_setting_a_parent_runs_once_and_the_store_stays_open_to_earlier_releases()
    {
        await StartAsync(TestDefaults.OldestSetting, ("AgentNet:Tasks:SleepOnQuestions", "true"));
        await SubmitAsync("order", "approve");
        await Wait.UntilAsync(() => Tasks.FindAsync(new FindTasks { ParentId = "order", Limit = 1 }), found => found is [{ AsleepSince: > 0 }]);

        await Inbox.AnswerAsync((await Inbox.GetAsync()).Single().Id, "yes");

        (await ResultAsync("order")).ShouldBe("True");
        (await Tasks.GetAsync("order")).AttemptCount.ShouldBe(1);
        _network.Get<Database>().Format.ShouldBeLessThan(Feature.SleepingTrees);
    }

    [Fact]
    [NotUnder(Profile.Tight, "It has 200 open tasks, and a tenant may have 50.")]
    public async Task Parents_that_are_awake_find_their_sleeping_sub_tasks_again_after_a_restart()
    {
        await StartAsync(TestDefaults.OldestSetting);
        var ids = Enumerable.Range(0, 200).Select(number => $"order-{number}").ToList();
        await Tasks.SubmitAsync(ids.ConvertAll(id => Request(id, "await-payment")));
        await Wait.UntilAsync(() => Tasks.FindAsync(new FindTasks { Limit = 1000 }), found => found.Count(task => task.AsleepSince > 0) == ids.Count);

        await _network.RestartAsync(TestDefaults.OldestSetting);
        await _network.Nodes[0].UntilReadyAsync();
        await _network.Get<SignalClient>().SendAsync("paid", ids[^1], "paid");

        (await ResultAsync(ids[^1])).ShouldBe("paid");
        (await Tasks.FindAsync(new FindTasks { Limit = 1000 })).Count.ShouldBe(2 * ids.Count);
    }

    [Fact]
    public async Task Signals_wake_the_sub_tasks_of_parents_that_are_awake_and_have_filled_the_queue()
    {
        await StartAsync(TestDefaults.OldestSetting, ("AgentNet:Tasks:MaxOpen", "2"));
        await Tasks.SubmitAsync([Request("a", "await-payment"), Request("b", "await-payment")]);
        await Wait.UntilAsync(() => Tasks.FindAsync(new FindTasks { Limit = 4 }), found => found.Count(task => task.AsleepSince > 0) == 2);

        await _network.Get<SignalClient>().SendAsync("paid", "a", "paid");

        (await ResultAsync("a")).ShouldBe("paid");
    }

    [Fact]
    [NotUnder(Profile.Postgres, "It reads SQLite's plan of a query.")]
    public async Task The_inbox_reads_no_other_sleeping_tasks()
    {
        await StartAsync();
        var query = new FindTasks { Capability = Question.Capability, States = { TaskState.Pending } };

        var plan = await QueryPlan.ReadAsync(
            _network.Get<Database>(),
            db => AsyncExtensions.ToListAsync(TaskStore.Filter(db, query).OrderByDescending(row => row.Number)));

        plan.ShouldHaveSingleItem().ShouldContain("tasks_questions");
    }

    private async Task StartAsync(params (string Key, string Value)[] settings)
    {
        await _network.StartNodeAsync("", settings);
        await _network.Nodes[0].UntilReadyAsync();
    }

    private static TaskRequest Request(string id, string calls) => new() { Id = id, Capability = "order", Input = Payload.FromObject(new Order(id, calls)) };

    private Task<SubmittedTask> SubmitAsync(string id, string calls, string person = "") =>
        Tasks.SubmitAsync(new TaskRequest(Request(id, calls)) { Person = person });

    /// <summary>Returns when the store has the whole tree.</summary>
    private async Task OrderAsync(string id, string calls, int tasks = 2, string person = "")
    {
        await SubmitAsync(id, calls, person);
        await Wait.UntilAsync(() => _network.Get<TaskStore>().FindAsync(Tenant.Current.Enter(id)), stored => stored?.TreeNumbers.Count == tasks - 1);
    }

    private async Task<string?> ResultAsync(string id) =>
        await Tasks.ReadAsync<string>((await Wait.UntilAsync(() => Tasks.GetAsync(id), task => task.EndedAt > 0)).Result);

    private sealed record Order(string Id, string Calls);

    [Agent("shop", Instances = 1)]
    private sealed class Shop
    {
        [Capability("order")]
        public Task<string> OrderAsync(Order order, TaskContext context) => context.CallAsync<string>(order.Calls, order.Id);

        [Capability("await-payment")]
        public Task<string?> AwaitPaymentAsync(string order, TaskContext context) => context.WaitForAsync<string>("paid", order);

        [Capability("approve")]
        public async Task<string> ApproveAsync(string order, TaskContext context) => $"{await context.ApproveAsync($"Ship {order}?")}";
    }
}
