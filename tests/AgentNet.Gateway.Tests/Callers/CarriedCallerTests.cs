using System.Security.Claims;
using System.Text;
using AgentNet.Agents;
using AgentNet.Gateway.Tests.Chats;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static AgentNet.Gateway.Tests.Callers.WaitingRunTests;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>What tasks get of the request that has submitted them.</summary>
[NotUnder(Profile.SecondTenant, "Each visit has a new user.")]
public sealed class CarriedCallerTests(CallerNode node) : IClassFixture<CallerNode>
{
    private const string OfUser = "tool look 17 for shop of USER in de-DE";

    private TaskClient Tasks => node.Get<TaskClient>();

    [Fact]
    [NotUnder(Profile.Tight, "A tenant may have 50 open tasks, and other tests leave some on this node.")]
    public async Task Fifty_users_whose_scopes_are_lost_in_an_iterator_each_get_their_own_thread()
    {
        var visits = Enumerable.Range(0, 50).Select(_ => new Visit(node, "keyed")).ToList();
        await Task.WhenAll(visits.Select(v => v.RunAsync(async () =>
        {
            await foreach (var text in AnswerAsync(v)) v.See(text);
        })));

        visits.ShouldAllBe(v => v.Events[0].EndsWith(" | user: look USER") && v.Events[0].Count(letter => letter == '|') == 1 && v.Events[1] == OfUser);

        async IAsyncEnumerable<string?> AnswerAsync(Visit v)
        {
            using var lost = CurrentPerson.Use(v.User);
            yield return "thinking";
            yield return await Tasks.CallAsync<string>("keyed", $"look {v.User}", new() { Agent = "keyed@t1" });
        }
    }

    [Fact]
    public async Task The_chat_and_sub_tasks_carry_the_user()
    {
        var v = new Visit(node, "keyed");
        await new ChatPage(node.Url, "/chat", v.User, ChatPage.NewKey()).SayAsync("look");
        await v.RunAsync(() => Tasks.CallAsync<string>("relay", "look"));
        v.Events.Count(line => line == OfUser).ShouldBe(2);
    }

    [Fact]
    public async Task Work_that_outlives_its_request_keeps_the_user()
    {
        var (v, ended) = (new Visit(node, "keyed"), new TaskCompletionSource());
        Task later = null!;
        await v.RunAsync(() => Task.FromResult(later = CallLaterAsync()));
        ended.SetResult();
        await later;
        v.Events.ShouldContain(OfUser);

        async Task CallLaterAsync()
        {
            await ended.Task;
            await Tasks.CallAsync<string>("keyed", "look");
        }
    }

    [Fact]
    public async Task A_signed_in_request_has_the_rights_of_the_application_only_if_it_says_so()
    {
        var v = new Visit(node, "durable");
        await PauseAsync(v, "refund");
        var question = (await v.FindQuestionsAsync()).Single().Id;
        await v.RunAsync(async () =>
        {
            await RefusedAsync("unknown-task", node.Get<InboxClient>().AnswerAsync(question, "yes"));
            using (Tenant.Use("acme")) (Tenant.Current.Name, CurrentPerson.Id).ShouldBe(("acme", v.User));
            using (CurrentPerson.Suppress())
            {
                var own = await Tasks.SubmitAsync(new TaskRequest { Capability = "keyed", Input = Payload.FromObject("a"), MaxRetries = 0 });
                (await Tasks.GetAsync(own.Id)).Request.ShouldSatisfyAllConditions(task => task.Person.ShouldBe(""), task => task.Caller.ShouldBeNull());
            }
        });
    }

    [Fact]
    public Task The_health_checks_pass_whoever_has_signed_in() => node.InRequestAsync("nameless", async _ =>
        (await node.Get<HealthCheckService>().CheckHealthAsync()).Status.ShouldBe(HealthStatus.Healthy));

    [Theory]
    [InlineData("sam")]
    [InlineData("outsider")]
    public Task The_claims_of_the_staff_do_not_travel_with_the_task_of_a_customer(string staff) => node.InRequestAsync(staff, async _ =>
    {
        var customer = new Visit(node, "keyed");
        using (CurrentPerson.Use(customer.User)) await Tasks.CallAsync<string>("keyed", "hello");
        using (CurrentPerson.Suppress()) (await customer.FindTasksAsync()).Single().Request.Caller.ShouldBeNull();
    });

    [Fact]
    public async Task A_user_without_an_id_is_refused() =>
        (await RefusedAsync("person-required", node.InRequestAsync("nameless", _ => Tasks.CallAsync<string>("keyed", "a")))).ShouldContain("CurrentPerson.Use");

    [Fact]
    public async Task The_log_names_a_header_that_a_tool_misses_after_a_crash()
    {
        var v = new Visit(node, "durable") { DiesAt = 1 };
        await v.RunAsync(async () => (await v.AskAsync("header")).Text.ShouldBe("Well, ."));
        node.Log.Text.ShouldContain("looked up the header X-User");
    }

    [Fact]
    public async Task A_carrier_refreshes_claims_after_a_wait()
    {
        var v = new Visit(node, "durable");
        await PauseAsync(v, "refund");
        v.Refresh = caller => caller.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim("shop", "another shop")], "test"));
        await v.ApproveAsync();
        await v.UntilEndedAsync();
        v.Events.ShouldContain("tool refund 17 for another shop in de-DE");
    }

    [Theory]
    [InlineData("email", "CarryClaims(\"email\")")]
    [InlineData("token", "CarryTokens()")]
    public async Task What_was_not_chosen_is_not_stored_and_a_tool_that_reads_it_fails_its_task(string tool, string remedy)
    {
        var v = new Visit(node, "keyed");
        await RefusedAsync("not-carried", v.RunAsync(() => v.AskAsync(tool)));

        var task = (await v.FindTasksAsync()).Single();
        task.Problem.Message.ShouldContain(remedy);
        var stored = Encoding.UTF8.GetString((await node.Get<PayloadStore>().ReadAsync(task.Request.Caller)).Span);
        stored.ShouldContain("shop of");
        stored.ShouldNotMatch("example.com|token of|refresh of");
    }

    [Fact]
    public async Task A_user_reads_neither_the_stored_caller_nor_the_instructions_of_an_own_call()
    {
        var v = new Visit(node, "client");
        await v.RunAsync(async () =>
        {
            await v.AskAsync("hello");
            var task = (await v.FindTasksAsync()).Single().Request;
            task.Caller.ShouldBeNull();
            task.Input.Inline.ToStringUtf8().ShouldBe("""{"messages":[]}""");
        });
    }

    [Fact]
    public async Task Forgetting_a_user_deletes_their_waiting_run()
    {
        var v = new Visit(node, "durable");
        await PauseAsync(v, "refund");
        var task = (await v.FindTasksAsync())[^1];
        task.Request.Caller.ShouldNotBeNull();

        await node.Get<ConversationClient>().ForgetPersonAsync(v.User);

        (await v.FindTasksAsync()).ShouldBeEmpty();
    }
}
