using System.Security.Claims;
using AgentNet.Agents;
using AgentNet.Groups;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Schedules;
using AgentNet.Signals;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Workflows;
using static AgentNet.Tests.People.Clerk;

namespace AgentNet.Tests.People;

public sealed class PersonTests : IAsyncLifetime
{
    private LocalCluster _network = null!;

    private TaskClient Tasks => _network.Get<TaskClient>();

    public async Task InitializeAsync() => _network = await LocalCluster.StartAsync(1, net => net.AddAgent<Clerk>());

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Fact]
    public async Task What_an_agent_submits_has_the_person_and_sub_tasks_have_the_labels()
    {
        var labelled = Request("serve", "call", "a");
        labelled.Labels.Add(["team=red", "order=7", "due=2027-01-01T00:00:00Z"]);
        using (CurrentPerson.Use("alice"))
        {
            (await RunAsync(labelled)).ShouldBe("alice called 0 team=blue,order=7");
            (await RunAsync(Request("serve", "submit"))).ShouldBe("alice sent 0");
            var workflow = WorkflowFile.Parse("name: w\nstages:\n  - id: s\n    capability: who\n    input: staged", "w").ToTask("w", []);
            workflow.Labels.Add("order=8");
            await Tasks.RunAsync(workflow);
            var stage = (await Tasks.FindAsync(new FindTasks { ParentId = "w", Limit = 9 })).ShouldHaveSingleItem();
            (await Tasks.ReadAsync<string>(stage.Result)).ShouldBe("alice staged 0 stage=s,order=8");
            stage.Request.Labels.ShouldBe(["stage=s"], "Released versions repeat this request, and must find the same one.");
        }

        (await Tasks.CountAsync(new FindTasks { Person = "alice", Labels = { "order=7" } })).ShouldBe(1);
        (await RunAsync(Request("who", "nobody"))).ShouldBe(" nobody 0");
    }

    [Fact]
    public async Task People_have_their_own_ids_and_conversations()
    {
        foreach (var person in (string[])["alice", "bob"])
        {
            using var scope = CurrentPerson.Use(person);
            (await RunAsync(Request("who", person, "a", "clerk@t1"))).ShouldBe($"{person} {person} 0");
            (await RunAsync(Request("serve", "talk", "b"))).ShouldBe($"{person} called 0");
            var task = await Tasks.GetAsync("a");
            (task.Request.Id, task.Request.Agent).ShouldBe(("a", "clerk@t1"));
            (await _network.Get<ConversationClient>().FindAsync()).Select(one => one.Id).ShouldBe(["clerk@notes", "clerk@t1"]);
        }

        // A backend reaches the same conversation, and its task keeps its id.
        (await Tasks.CallAsync<string>("who", "again", new() { Id = "c", Person = "alice", Agent = "clerk@t1" })).ShouldBe("alice again 1");
        using (CurrentPerson.Use("alice")) (await Tasks.FindAsync(new FindTasks { Agent = "clerk@t1", Limit = 9 })).Select(Id).ShouldBe(["c", "a"]);
    }

    [Theory]
    [InlineData("shop", "bob", "shop")]
    [InlineData("shop", "alice", "other")]
    [InlineData("shop", "alice", "")]
    [InlineData("", "bob", "")]
    public async Task The_stored_names_of_another_person_lead_nowhere(string aliceTenant, string intruder, string intruderTenant)
    {
        using (Tenant.UseOrAll(aliceTenant))
        using (CurrentPerson.Use("alice"))
        {
            await RunAsync(Request("who", "secret", "ended", "clerk@t1"));
            await Tasks.SubmitAsync(new TaskRequest(Request("serve", "person", "open")) { BatchId = "batch" });
            await Wait.UntilAsync(() => _network.Get<InboxClient>().GetAsync(), found => found.Count == 1);
        }

        using var all = Tenant.UseAll();
        var stored = await Tasks.FindAsync(new FindTasks { Limit = 9 });
        using (Tenant.UseOrAll(intruderTenant))
        using (CurrentPerson.Use(intruder, "staff"))
        {
            (await Tasks.FindAsync(new FindTasks { Person = "alice", Limit = 9 })).ShouldBeEmpty();
            (await _network.Get<InboxClient>().GetAsync()).ShouldBeEmpty();
            (await _network.Get<ConversationClient>().FindAsync()).ShouldBeEmpty();
            foreach (var task in stored.Select(task => task.Request))
            {
                (await CodeOfAsync(() => Tasks.GetAsync(task.Id))).ShouldBe("unknown-task");
                (await CodeOfAsync(() => Tasks.WaitAsync(task.Id))).ShouldBe("unknown-task");
                (await CodeOfAsync(() => _network.Get<InboxClient>().AnswerAsync(task.Id, "yes"))).ShouldBe("unknown-task");
                var (after, from) = (new TaskRequest(Request("who", "x")) { Dependencies = { task.Id } }, Request("who", ResultOf(task.Id)));
                (await CodeOfAsync(() => Tasks.SubmitAsync(after))).ShouldBe("dependency-unknown");
                (await CodeOfAsync(() => Tasks.SubmitAsync(from))).ShouldBe("dependency-unknown");
                (await Tasks.CancelAsync(new CancelTasks { TaskId = task.Id })).ShouldBe(0);
                if (task.BatchId != "") (await Tasks.CancelAsync(new CancelTasks { BatchId = task.BatchId })).ShouldBe(0);
                (await Tasks.CountAsync(new FindTasks { BelowIds = { task.Id } })).ShouldBe(0);
            }

            var conversation = stored.Single(task => task.Request.Agent != "").Request.Agent;
            (await RunAsync(Request("who", "x", agent: conversation))).ShouldBe($"{intruder} x 0");
            await _network.Get<ConversationClient>().ForgetAsync(conversation);
        }

        (await Tasks.FindAsync(new FindTasks { Limit = 9 })).Select(task => (Id(task), task.EndedAt)).ShouldBe(stored.Select(task => (Id(task), task.EndedAt)));
    }

    [Fact]
    public async Task A_person_uses_their_own_results_also_in_a_retry()
    {
        await RunAsync(Request("who", "of nobody", "a"));
        using (CurrentPerson.Use("alice"))
        {
            await Tasks.SubmitAsync([Request("who", "own", "a"), Request("who", ResultOf("a"), "b")]);
            (await Tasks.ReadAsync<string>((await Tasks.WaitAsync("b")).Result)).ShouldBe("alice alice own 0 0");
            (await RunAsync(new TaskRequest(Request("serve", "a")) { Dependencies = { "a" } })).ShouldBe("alice own 0");
            (await Tasks.RunAsync(Request("serve", ResultOf("a"), "failed"))).State.ShouldBe(TaskState.Failed);
        }

        var failed = (await Tasks.FindAsync(new FindTasks { States = { TaskState.Failed }, Limit = 1 }))[0];
        var retry = await Tasks.GetAsync((await _network.Get<RetryClient>().RetryAsync(Id(failed))).RetryId);
        retry.Request.Person.ShouldBe("alice");
        retry.Request.Dependencies.ShouldBe(failed.Request.Dependencies);
    }

    [Fact]
    public async Task A_person_cannot_take_the_id_of_a_sub_task_in_advance()
    {
        string subTask;
        using (CurrentPerson.Use("alice"))
        {
            await RunAsync(Request("serve", "call", "first"));
            subTask = Id((await Tasks.FindAsync(new FindTasks { ParentId = "first", Limit = 1 }))[0]).Replace("first", "second");
            await RunAsync(Request("who", "forged", subTask));

            (await RunAsync(Request("serve", "call", "second"))).ShouldBe("alice called 0 team=blue");
        }

        (await Tasks.GetAsync(subTask)).Request.ParentId.ShouldStartWith("second");
    }

    [Fact]
    public async Task A_person_gets_only_their_own_events_without_exceptions_and_nodes()
    {
        var (events, node) = (new List<TaskEvent>(), _network.Get<AgentNetOptions>().Name);
        using var alice = CurrentPerson.Use("alice");
        var stream = await Tasks.FollowAsync();
        using (CurrentPerson.Use("bob")) await RunAsync(Request("who", "bob", "a"));
        using (CurrentPerson.Suppress()) await RunAsync(Request("who", "nobody", "a"));

        var ended = await Tasks.RunAsync(Request("serve", "fail below", "a"));
        await foreach (var happened in stream)
        {
            events.Add(happened);
            if (happened is { TaskId: "a", Ended: not null }) break;
        }

        ended.Problem.Code.ShouldBe("sub-task-failed");
        events.Select(happened => happened.Submitted?.Capability).OfType<string>().ShouldBe(["serve", "serve"]);
        var shown = $"{ended} {string.Concat(events)} {string.Concat(await Tasks.FindAsync(new FindTasks { Limit = 9 }))}";
        shown.ShouldContain("agent-error");
        shown.ShouldNotContain("secret");
        shown.ShouldNotContain($"\"{node}");
        using (CurrentPerson.Suppress()) $"{(await Tasks.FindAsync(new FindTasks { Limit = 1 }))[0]}".ShouldContain("secret");
    }

    [Fact]
    public async Task A_person_cannot_do_what_belongs_to_the_network()
    {
        using var alice = CurrentPerson.Use("alice");
        await Tasks.SubmitAsync(Request("serve", "wait below", "a"));
        var below = await Wait.UntilAsync(() => Tasks.FindAsync(new FindTasks { ParentId = "a", Limit = 1 }), found => found.Count == 1);
        Func<Task>[] refused =
        [
            () => Tasks.SubmitAsync(new TaskRequest(Request("who", "x")) { Person = "bob" }),
            () => Tasks.SubmitAsync(new TaskRequest(Request("who", "x")) { ParentId = "a" }),
            () => Tasks.SubmitAsync(Request(Question.Capability, new Question("Refund?"))),
            () => Tasks.CancelAsync(new CancelTasks { TaskId = Id(below[0]) }),
            () => Tasks.ChangePriorityAsync("a", 10),
            () => Tasks.StartAsync("a"),
            () => _network.Get<RetryClient>().RetryAsync("a"),
            () => _network.Get<RetryClient>().GetHistoryAsync("a"),
            () => _network.Get<SignalClient>().SendAsync("payment", "7"),
            () => _network.Get<SignalClient>().ListAsync(),
            () => _network.Get<MessageClient>().SendAsync("clerk", "who", "x"),
            () => _network.Get<GroupClient>().GetAllAsync(),
            () => _network.Get<ScheduleClient>().GetAllAsync(),
            () => _network.Get<ConversationClient>().ForgetPersonAsync("bob"),
        ];

        foreach (var action in refused) (await CodeOfAsync(action)).ShouldBe("not-allowed");
        (await Tasks.CancelAsync(new CancelTasks { TaskId = "a" })).ShouldBeGreaterThan(1);
    }

    [Fact]
    public void A_user_without_a_subject_is_never_taken_for_nobody()
    {
        Claim[] subject = [new("sub", "42")];

        CurrentPerson.IdOf(new ClaimsPrincipal(new ClaimsIdentity(subject, "cookie"))).ShouldBe("42");
        CurrentPerson.IdOf(new ClaimsPrincipal(new ClaimsIdentity([new Claim("sub", "42", null, "https://login")], "jwt"))).ShouldBe("https://login|42");
        foreach (var identity in (ClaimsIdentity[])[new(subject), new([new Claim(ClaimTypes.Name, "Ada")], "cookie")])
            Should.Throw<AgentNetException>(() => CurrentPerson.Use(new ClaimsPrincipal(identity))).Code.ShouldBe("person-required");
        foreach (var id in (string[])["", " ", "a\0", new('a', 401)]) Should.Throw<AgentNetException>(() => CurrentPerson.Use(id));
        using (CurrentPerson.Use("alice"))
        using (Tenant.Use("shop")) CurrentPerson.Id.ShouldBe("alice");
        CurrentPerson.Id.ShouldBeNull();
    }

    private static Dictionary<string, string> ResultOf(string id) => new() { ["$from"] = id };

    private static string Id(TaskInfo task) => task.Request.Id;

    private static async Task<string> CodeOfAsync(Func<Task> action) => (await Should.ThrowAsync<AgentNetException>(action)).Code;

    private async Task<string?> RunAsync(TaskRequest request)
    {
        var ended = await Tasks.RunAsync(request);
        ended.Problem.ShouldBeNull();
        return await Tasks.ReadAsync<string>(ended.Result);
    }
}
