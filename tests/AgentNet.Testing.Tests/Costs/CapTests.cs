using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Testing.Tests.Costs.CostNetwork;

namespace AgentNet.Testing.Tests.Costs;

public sealed class CapTests
{
    private static readonly Action<TaskRequest> Ada = request => request.Person = "ada";

    [Theory]
    [InlineData("faq", "Tokens=2250")]
    [InlineData("ask", "Cost=0.0095")]
    [InlineData("delegate", "Tokens=2250")]
    public async Task A_person_is_refused_at_the_cap_until_the_next_day(string capability, string limit)
    {
        await using var network = await StartAsync(new CountingModel(), [.. Prices, .. Cap($"For=person Per=day {limit}")]);

        foreach (var expected in (string[])["completed", "completed", "cap-reached"]) (await network.RunAsync(capability, "Hello", Ada)).ShouldBe(expected);
        (await network.RunAsync(capability, "Hello", request => request.Person = "bob")).ShouldBe("completed");

        await network.AdvanceAsync(TimeSpan.FromHours(12));
        (await network.RunAsync(capability, "Hello", Ada)).ShouldBe("completed");
    }

    [Fact]
    public async Task A_task_waits_for_the_next_month_unless_it_could_never_fit()
    {
        await using var network = await StartAsync(new CountingModel(), Cap("For=network Per=month Tokens=1120 AtLimit=wait"));
        await network.RunAsync("faq", "Hello");

        await (await network.SubmitAsync<string>("faq", "Hello")).ResultAsync();

        network.Clock.GetUtcNow().ShouldBe(new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero));
        (await network.RunAsync("faq", new string('a', 10_000))).ShouldBe("cap-reached");
    }

    [Fact]
    public async Task Tasks_at_a_cap_share_one_question_that_their_person_does_not_see()
    {
        await using var network = await StartAsync(new CountingModel(), Cap("For=person Per=day Tokens=1120 AtLimit=ask"));
        var tasks = network.Services.GetRequiredService<TaskClient>();
        await network.RunAsync("faq", "Hello", Ada);
        var waiting = await network.SubmitAsync<string>("ask", "Hello", Ada);
        var cancelled = await network.SubmitAsync<string>("faq", "Hello", Ada);
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));

        (await tasks.FindAsync(new FindTasks { Capability = "ask-person", Limit = 10 })).Count.ShouldBe(1);
        using (CurrentPerson.Use("ada")) (await tasks.FindAsync(new FindTasks { Capability = "ask-person", Limit = 10 })).ShouldBeEmpty();
        await cancelled.CancelAsync();
        await network.AnswerAsync("yes");
        await waiting.ResultAsync();

        var refused = await network.SubmitAsync<string>("faq", "Hello", Ada);
        await network.AnswerAsync("no");
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));
        (await refused.GetAsync()).Problem.Code.ShouldBe("cap-reached");
    }

    [Theory]
    [InlineData("person", 1)]
    [InlineData("tenant", 0)]
    public async Task A_tenant_sees_the_questions_about_its_people_and_not_the_one_about_itself(string owner, int seen)
    {
        await using var network = await StartAsync(new CountingModel(), Cap($"For={owner} Per=day Tokens=1120 AtLimit=ask"));
        var tasks = network.Services.GetRequiredService<TaskClient>();
        using (Tenant.Use("acme"))
        {
            await network.RunAsync("faq", "Hello", Ada);
            await network.RunAsync("faq", "Hello", request => request.MergeFrom(new TaskRequest { Id = "waiting", Person = "ada" }));
            (await tasks.FindAsync(new FindTasks { Capability = "ask-person", Limit = 10 })).Count.ShouldBe(seen);
        }

        await network.AnswerAsync("yes");
        await network.AdvanceAsync(TimeSpan.FromMinutes(5));

        (await tasks.GetAsync("acme~waiting")).State.ShouldBe(TaskState.Completed);
    }

    [Fact]
    public async Task A_cap_in_money_needs_prices()
    {
        await using var network = await StartAsync(new CountingModel(), Cap("For=network Per=day Cost=5"));

        (await network.RunAsync("faq", "Hello")).ShouldBe("price-missing");
    }

    [Theory]
    [InlineData("Tokens=5 Per=day", "needs For")]
    [InlineData("For=person", "limits nothing")]
    [InlineData("For=person Cost=5 Per=week", "day or month")]
    [InlineData("For=person Cost=-5 Per=day", "Cost")]
    [InlineData("For=person Tasks=5", "needs Per")]
    [InlineData("For=person UploadBytes=5 Per=hour", "needs Per: day or month")]
    [InlineData("For=person UploadBytes=5 Per=day AtLimit=wait", "an upload cannot wait")]
    [InlineData("For=person UploadBytes=5 Per=day Tokens=5", "a quota of their own")]
    [InlineData("For=person Tasks=5 Per=minute AtLimit=ask", "cannot ask")]
    [InlineData("For=person Tasks=5 Tokens=5 Per=day", "a quota of their own")]
    [InlineData("For=label Running=1", "the name of a Label")]
    public async Task A_wrong_cap_stops_the_start(string cap, string advice) =>
        (await Should.ThrowAsync<AgentNetException>(() => StartAsync(new CountingModel(), Cap(cap)))).Message.ShouldContain(advice);

    private static string[] Cap(string settings) => [.. settings.Split(' ').Select(setting => $"AgentNet:Caps:limit:{setting}")];
}
