using System.Text;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using static AgentNet.Tests.People.Clerk;

namespace AgentNet.Tests.People;

public sealed class ForgetPersonTests : IAsyncLifetime
{
    private const string Alice = "alice-4711";

    private LocalCluster _network = null!;

    private TaskClient Tasks => _network.Get<TaskClient>();

    private ConversationClient Conversations => _network.Get<ConversationClient>();

    public async Task InitializeAsync() => _network = await LocalCluster.StartAsync(1, net => net.AddAgent<Clerk>());

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Fact]
    public async Task A_decision_loses_only_what_is_personal()
    {
        var inbox = _network.Get<InboxClient>();
        using (CurrentPerson.Use(Alice)) await Tasks.SubmitAsync(Request("serve", "staff", "asks"));
        var question = (await Wait.UntilAsync(() => inbox.GetAsync(), found => found.Count == 1))[0];
        using (CurrentPerson.Use("sam", "staff")) await inbox.AnswerAsync(question.Id, "no, too late");
        var whole = (await Wait.UntilAsync(() => inbox.ListDecisionsAsync(), found => found.Count == 1))[0];
        (whole.Outcome, whole.By, whole.Person, whole.Reason).ShouldBe((DecisionOutcome.Denied, "sam", Alice, "too late"));

        await Conversations.ForgetPersonAsync(Alice);
        var left = whole with { Text = null, Person = null, Reason = null };
        (await inbox.ListDecisionsAsync()).ShouldBe([left]);

        await Conversations.ForgetPersonAsync("sam");
        (await inbox.ListDecisionsAsync()).ShouldBe([left with { By = null }]);
    }

    [Fact]
    public async Task All_of_a_person_is_deleted_and_nothing_of_others()
    {
        using (CurrentPerson.Use(Alice)) await Tasks.RunAsync(Request("who", "old words", "expired", "clerk@old"));
        var store = _network.Get<ConversationStore>();
        var expired = await Wait.UntilAsync(() => store.FindTasksOfPersonAsync(Tenant.Current.Name, Alice, default), found => found.Count == 1);
        await store.DeleteTasksAsync(expired, default);
        using (CurrentPerson.Use("bob")) await Tasks.RunAsync(Request("who", "kept words", "a", "clerk@t1"));
        using (CurrentPerson.Use(Alice))
        {
            await Tasks.RunAsync(Request("serve", "talk", "a", "clerk@t1"));
            await Tasks.SubmitAsync(Request("serve", "staff", "asks"));
            var later = DateTimeOffset.UtcNow.AddDays(9).ToUnixTimeMilliseconds();
            await Tasks.SubmitAsync(new TaskRequest(Request("who", "late words", "sleeps")) { StartAt = later });
        }

        await Wait.UntilAsync(() => _network.Get<InboxClient>().GetAsync(), found => found.Count == 1);

        // A task that sleeps on its question moves to the store with it.
        var stored = _network.Get<AgentNetOptions>().Tasks.SleepOnCalls ? 3 : 1;
        await Wait.UntilAsync(() => _network.Get<TaskStore>().CountAsync(new FindTasks { States = { TaskState.Pending } }), count => count == stored);

        var result = await Conversations.ForgetPersonAsync(Alice);

        result.Turns.ShouldBe(3);
        result.Tasks.ShouldBeGreaterThanOrEqualTo(5);
        var kept = await _network.Get<Database>().ReadAsync(db => db.ReadListAsync<byte[]>(
            $"SELECT message FROM journal UNION ALL SELECT snapshot FROM snapshot UNION ALL SELECT info FROM tasks", default));
        kept.Select(Encoding.UTF8.GetString).ShouldAllBe(row => !row.Contains(Alice) && !row.Contains("old words") && !row.Contains("Refund?"));
        await _network.RestartAsync();
        (await Tasks.FindAsync(new FindTasks { Limit = 9 })).ShouldAllBe(task => task.Request.Person == "bob");
        (await _network.Get<InboxClient>().GetAsync()).ShouldBeEmpty();
        using (CurrentPerson.Use(Alice)) (await Conversations.FindAsync()).ShouldBeEmpty();
        (await Tasks.CallAsync<string>("who", "x", new() { Person = "bob", Agent = "clerk@t1" })).ShouldBe("bob x 1");
        (await Conversations.ForgetPersonAsync(Alice)).Tasks.ShouldBe(0);
    }

    [Fact]
    public async Task The_same_id_in_a_tenant_is_another_person()
    {
        var options = new TaskCallOptions { Person = Alice, Agent = "clerk@t1" };
        using var network = Tenant.UseAll();
        using (Tenant.Use("shop")) await Tasks.CallAsync<string>("who", "x", options);
        await Wait.UntilAsync(() => _network.Get<TaskStore>().CountAsync(new FindTasks()), count => count == 1);

        var result = await Conversations.ForgetPersonAsync(Alice);

        (result.Turns, result.Tasks).ShouldBe((0, 0));
        result.Remains[0].ShouldContain("not deleted: shop.");
        using (Tenant.Use("shop"))
        using (CurrentPerson.Use(Alice)) (await Conversations.ForgetPersonAsync(Alice)).Turns.ShouldBe(1);
    }
}
