using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;
using static AgentNet.Tests.People.Clerk;

namespace AgentNet.Tests.People;

/// <summary>What a person can do with the work that an agent begins behind their request. OriginTests of the gateway has each way.</summary>
public sealed class BegunWorkTests : IAsyncLifetime
{
    private readonly LocalCluster _network = new(net => net.AddAgent<Shop>().AddAgent<Clerk>());

    private TaskClient Tasks => _network.Get<TaskClient>();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Theory]
    [InlineData("0.2", "durable")]
    [InlineData("0.2", "client")]
    [InlineData(TestDefaults.Newest, "client")]
    public async Task Open_work_outlasts_the_cancels_of_its_person_and_still_asks_them(string defaults, string way)
    {
        await StartAsync(defaults);
        using var ann = CurrentPerson.Use("ann");
        var id = await Tasks.CallAsync<string>("begin", way);
        var question = (await Wait.UntilAsync(() => _network.Get<InboxClient>().GetAsync(), found => found.Count == 1))[0];

        await Record.ExceptionAsync(() => Tasks.CancelAsync(new CancelTasks { TaskId = id }));
        await _network.Get<InboxClient>().AnswerAsync(question.Id, "yes");

        using var application = CurrentPerson.Suppress();
        var work = (await Tasks.FindAsync(new FindTasks { Capability = "serve", Limit = 2 })).ShouldHaveSingleItem();
        (await Tasks.WaitAsync(work.Request.Id)).State.ShouldBe(TaskState.Completed);
    }

    [Fact]
    public async Task The_events_of_a_person_leave_out_hidden_work()
    {
        await StartAsync(TestDefaults.Newest);
        using var ann = CurrentPerson.Use("ann");
        var events = await Tasks.FollowAsync();
        await Tasks.CallAsync<string>("begin", "wait");
        await Tasks.SubmitAsync(Request("who", "last", "last"));

        List<string> submitted = [];
        await foreach (var happened in events)
        {
            if (happened.TaskId == "last") break;
            if (happened.Submitted is { } request) submitted.Add(request.Capability);
        }

        submitted.ShouldBe(["begin"]);
    }

    [Fact]
    public async Task An_agent_hands_a_task_to_its_person_by_acting_as_them()
    {
        await StartAsync(TestDefaults.Newest);
        using var ann = CurrentPerson.Use("ann");

        var id = await Tasks.CallAsync<string>("begin", "hand over", new() { Only = ["serve"] });

        (await Tasks.GetAsync(id!)).Request.Only.Names.ShouldBe(["serve"]);
        (await Tasks.CancelAsync(new CancelTasks { TaskId = id })).ShouldBeGreaterThan(0);
    }

    [Fact]
    public async Task A_member_of_the_staff_approves_nothing_that_follows_from_their_request_by_a_message()
    {
        await StartAsync("0.2");
        var inbox = _network.Get<InboxClient>();
        using (CurrentPerson.Use("ann")) await Tasks.CallAsync<string>("begin", "message");

        using (CurrentPerson.Use("bob", "staff")) await Wait.UntilAsync(() => inbox.GetAsync(), found => found.Count == 1);
        using (CurrentPerson.Use("ann", "staff")) (await inbox.GetAsync()).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("0.2", "acme~todo", null)]
    [InlineData(TestDefaults.Newest, "acme~todo", "not-allowed")]
    [InlineData(TestDefaults.Newest, "p0123456789abcdef01234567:todo", "not-allowed")]
    [InlineData(TestDefaults.Newest, "todo", null)]
    public async Task An_agent_without_a_person_uses_stored_names_only_with_earlier_defaults_or_on_purpose(string defaults, string name, string? code)
    {
        await StartAsync(defaults);
        using var none = Tenant.UseAll();

        var ended = await Tasks.RunAsync(Request("talk", name));

        (ended.Problem?.Code).ShouldBe(code);
        (await Tasks.RunAsync(Request("talk-on-purpose", name))).Problem.ShouldBeNull();
    }

    [Fact]
    public async Task A_person_does_not_read_that_a_task_has_failed_while_it_goes_on()
    {
        await StartAsync("0.2");
        using var ann = CurrentPerson.Use("ann");
        await Tasks.SubmitAsync(new TaskRequest(Request("serve", "fail", "a")) { MaxRetries = 1, RetryDelay = 3_600_000, MaxRetryDelay = 3_600_000 });

        var task = await Wait.UntilAsync(() => Tasks.GetAsync("a"), found => found.Problem is not null);

        task.Problem.Message.ShouldBe("The task is waiting, and will continue.");
    }

    private async Task StartAsync(string defaults)
    {
        await _network.StartNodeAsync("", ("AgentNet:Defaults", defaults));
        await _network.Nodes[0].UntilReadyAsync();
    }

    [Agent("shop")]
    internal sealed class Shop(TaskClient tasks)
    {
        [Capability("begin")]
        public async Task<string?> BeginAsync(string way, TaskContext context)
        {
            if (way == "durable") return await context.SendDurableAsync("clerk", "serve", "person");
            if (way == "wait") return await tasks.CallAsync<string>("serve", "call");
            if (way == "message")
            {
                await context.SendAsync("clerk", "serve", "staff");
                return null;
            }

            using var scope = way == "hand over" ? CurrentPerson.Use(context.Person!) : null;
            return (await tasks.SubmitAsync(Request("serve", "person"))).Id;
        }

        [Capability("talk")]
        public Task<string> TalkAsync(string name, TaskContext context) =>
            context.CallAsync<string>("who", "hello", new TaskCallOptions { Agent = $"clerk@{name}" });

        [Capability("talk-on-purpose")]
        public async Task<string> TalkOnPurposeAsync(string name, TaskContext context)
        {
            using (CurrentPerson.Suppress()) return await TalkAsync(name, context);
        }
    }
}
