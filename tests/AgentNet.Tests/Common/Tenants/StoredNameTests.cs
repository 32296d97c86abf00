using AgentNet.Agents;
using AgentNet.Common.Tenants;
using AgentNet.Exchanges;
using AgentNet.Groups;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Schedules;
using AgentNet.Signals;
using AgentNet.State;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Tests.Tenants;

/// <summary>An agent builds names from its input, and Bob writes the names under which the data of others is stored.</summary>
[NotUnder(Profile.SecondTenant, "They name their own tenants.")]
public sealed class StoredNameTests(StoredNameTests.Node node) : IClassFixture<StoredNameTests.Node>
{
    private static readonly string Ann = PersonId.MarkOf("ann"), Bob = PersonId.MarkOf("bob");

    private TaskClient Tasks => node.Network.Get<TaskClient>();

    public static TheoryData<string> ConversationWays =>
        ["call", "client", "request", "reply", "durable", "join", "schedule", "find", "transcript", "forget"];

    [Theory]
    [MemberData(nameof(ConversationWays))]
    public async Task A_name_from_the_input_reaches_no_conversation_of_others(string way)
    {
        foreach (var name in (string[])[$"{Ann}:todo", $"acme~{Ann}:todo"])
        {
            (await UseAsync("", way, name)).ShouldBe("not-allowed");
            (await UseAsync("acme", way, name)).ShouldBe("not-allowed");
        }

        (await UseAsync("", way, $"acme~{Bob}:todo")).ShouldBe("not-allowed", "The same id in two tenants is two people.");
    }

    [Theory]
    [InlineData("read state", "acme~secret")]
    [InlineData("write state", "acme~secret")]
    [InlineData("group", "acme~team")]
    [InlineData("task", "acme~order")]
    [InlineData("result", "acme~order")]
    [InlineData("cancel", "acme~order")]
    [InlineData("depend", "acme~order")]
    [InlineData("refer", "acme~order")]
    [InlineData("new id", "acme~new")]
    [InlineData("signal", "acme~paid")]
    [InlineData("delete signal", "acme~paid")]
    [InlineData("pause", "acme~nightly")]
    public async Task A_name_from_the_input_reaches_no_tenant(string way, string name) => (await UseAsync("", way, name)).ShouldBe("not-allowed");

    [Fact]
    public async Task A_name_from_the_input_takes_neither_the_id_nor_the_result_of_another_person()
    {
        using (Tenant.Use("shop"))
        using (CurrentPerson.Use("ann")) await Tasks.CallAsync<string>("note", "private", new() { Id = "a" });

        (await UseAsync("shop", "new id", $"next-{Ann}")).ShouldBe("not-allowed");
        (await UseAsync("shop", "new id", $"next-{Ann}.0123456789abcdef")).ShouldBe("not-allowed");
        (await UseAsync("shop", "refer", $"a-{Ann}")).ShouldBe("not-allowed");
        (await UseAsync("shop", "new id", $"next-{Bob}")).ShouldBe("done");
        (await UseAsync("shop", "refer", $"next-{Bob}")).ShouldBe("done");
    }

    [Fact]
    public async Task A_person_without_a_tenant_sees_no_state_of_tenants_and_writes_none_of_the_network()
    {
        var state = node.Network.Get<SharedState>();
        using (Tenant.Use("acme")) await state.SetAsync("listed", "private");

        (await UseAsync("", "list state", "acme")).ShouldBe("0");
        (await UseAsync("", "write state", "blocked-clients")).ShouldBe("key-reserved");
        using var bob = CurrentPerson.Use("bob");
        using var none = Tenant.UseAll();
        (await state.ListAsync("acme")).ShouldBeEmpty();
        (await Should.ThrowAsync<AgentNetException>(() => state.GetAsync<string>("acme~listed"))).Code.ShouldBe("invalid-id");
    }

    [Fact]
    public async Task A_backend_that_names_a_person_reaches_only_their_conversations()
    {
        var call = () => Tasks.CallAsync<string>("note", "hello", new() { Person = "bob", Agent = $"notes@{Ann}:todo" });

        (await Should.ThrowAsync<AgentNetException>(call)).Code.ShouldBe("not-allowed");
    }

    [Fact]
    public async Task Conversations_that_are_shared_on_purpose_stay_in_reach()
    {
        using var tenant = Tenant.Use("club");
        await Tasks.CallAsync<string>("note", "a", new() { Person = "ann", Agent = "notes@todo" });
        await node.Network.Get<GroupClient>().CreateAsync("team");
        await node.Network.Get<GroupClient>().JoinAsync("team", $"notes@{Ann}:todo");

        (await UseAsync("club", "suppress", $"{Ann}:todo")).ShouldBe("[a][bob]");
        (await UseAsync("club", "for ann", "todo")).ShouldBe("[a][bob][bob]");
        (await UseAsync("club", "tell group", "team")).ShouldBe("done");
        (await Tasks.CallAsync<string>("note", "z", new() { Agent = $"notes@{Ann}:todo" })).ShouldBe("[a][bob][bob][group][z]");
    }

    [Fact]
    public async Task Other_names_are_text_and_the_same_for_a_person_and_their_agent()
    {
        (await UseAsync("", "call", "acme~todo")).ShouldBe("[bob]");
        (await UseAsync("one", "call", $"two~{Ann}:todo")).ShouldBe("[bob]");
        (await UseAsync("one", "call", $"{Bob}:todo")).ShouldBe("[bob]");

        using var tenant = Tenant.Use("one");
        using var bob = CurrentPerson.Use("bob");
        (await Tasks.CallAsync<string>("note", "own", new() { Agent = $"notes@two~{Ann}:todo" })).ShouldBe("[bob][own]");
        (await Tasks.CallAsync<string>("note", "own", new() { Agent = "notes@todo" })).ShouldBe("[bob][own]");
        (await Tasks.CallAsync<string>("note", "own", new() { Agent = $"notes@{Ann}:todo" })).ShouldBe("[own]");
    }

    [Fact]
    public async Task An_operator_retries_the_turn_of_a_person_in_its_conversation()
    {
        using (Tenant.Use("retail")) await Tasks.RunAsync(new TaskRequest(People.Clerk.Request("note", "fail", "turn", "notes@todo")) { Person = "ann" });

        using var all = Tenant.UseAll();
        var retry = await node.Network.Get<RetryClient>().RetryAsync("retail~turn");

        (await Tasks.GetAsync(retry.RetryId)).Request.Agent.ShouldBe($"notes@retail~{Ann}:todo");
    }

    private async Task<string?> UseAsync(string tenant, string way, string name)
    {
        using var scope = Tenant.UseOrAll(tenant);
        using var bob = CurrentPerson.Use("bob");
        return await Tasks.CallAsync<string>("use", new Wish(way, name), new() { MaxRetries = 0 });
    }

    public sealed record Wish(string Way, string Name);

    public sealed class Node : IAsyncLifetime
    {
        internal LocalCluster Network { get; private set; } = null!;

        public async Task InitializeAsync() => Network = await LocalCluster.StartAsync(1, net => net.AddAgent<Shop>().AddAgent<Notes>());

        public async Task DisposeAsync() => await Network.DisposeAsync();
    }

    [Agent("notes")]
    internal sealed class Notes
    {
        [Capability("note")]
        public async Task<string> NoteAsync(string text, TaskContext context)
        {
            var all = text == "fail" ? throw new InvalidOperationException() : $"{await context.Memory.GetAsync<string>("all")}[{text}]";
            await context.Memory.SetAsync("all", all);
            return all;
        }
    }

    [Agent("shop")]
    internal sealed class Shop(
        TaskClient tasks, SharedState state, GroupClient groups, SignalClient signals, ScheduleClient schedules, ConversationClient conversations,
        TranscriptClient transcripts)
    {
        [Capability("use")]
        public async Task<string?> UseAsync(Wish wish, TaskContext context)
        {
            try
            {
                var work = BeginAsync(wish.Way, wish.Name, $"notes@{wish.Name}", context);
                await work;
                return wish.Way is "call" or "suppress" or "for ann" or "list state" ? await (Task<string?>)work : "done";
            }
            catch (Exception error) when (error is AgentNetException or PermanentTaskException)
            {
                return Problem.Of(error).Code;
            }
        }

        private Task BeginAsync(string way, string name, string notes, TaskContext context) => way switch
        {
            "call" => context.CallAsync<string>("note", "bob", new TaskCallOptions { Agent = notes }),
            "client" => tasks.CallAsync<string>("note", "bob", new() { Agent = notes }),
            "request" => context.RequestAsync<string>(notes, "note", "bob"),
            "reply" => context.SendAsync(new AgentMessage { AgentId = "notes", Type = "note", Content = Payload.FromObject("bob"), ReplyTo = notes }),
            "durable" => context.SendDurableAsync(notes, "note", "bob"),
            "join" => groups.JoinAsync("team", notes),
            "schedule" => schedules.SaveAsync("nightly", new Schedule { Times = "every 1h", Task = People.Clerk.Request("note", "bob", agent: notes) }),
            "find" => tasks.FindAsync(new FindTasks { Agent = notes, Limit = 1 }),
            "transcript" => transcripts.GetAsync(notes),
            "forget" => conversations.ForgetAsync(notes),
            "read state" => context.State.GetAsync<string>(name),
            "write state" => state.SetAsync(name, "bob"),
            "list state" => CountAsync(name),
            "group" => groups.GetAsync(name),
            "task" => tasks.GetAsync(name),
            "result" => context.ResultOfAsync<string>(name),
            "cancel" => tasks.CancelAsync(new CancelTasks { TaskId = name }),
            "depend" => tasks.CallAsync<string>("note", "bob", new() { Dependencies = [name] }),
            "refer" => tasks.CallAsync<string>("note", new Dictionary<string, string> { ["$from"] = name }),
            "new id" => tasks.CallAsync<string>("note", "bob", new() { Id = name }),
            "signal" => signals.SendAsync("paid", "7", id: name),
            "delete signal" => signals.DeleteAsync(name),
            "pause" => schedules.PauseAsync(name),
            "suppress" => ShareAsync(notes, context),
            "for ann" => context.CallAsync<string>("note", "bob", new TaskCallOptions { Agent = notes, Person = "ann" }),
            "tell group" => groups.SendAsync(name, "note", "group"),
            _ => throw new ArgumentException(way),
        };

        private static async Task<string> ShareAsync(string notes, TaskContext context)
        {
            using (CurrentPerson.Suppress()) return await context.CallAsync<string>("note", "bob", new TaskCallOptions { Agent = notes });
        }

        private async Task<string> CountAsync(string prefix) => $"{(await state.ListAsync(prefix)).Count}";
    }
}
