using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using AgentNet.People;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>The rules of a node hold for the calls of its workers.</summary>
[NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
public sealed class WorkerRuleTests(WorkerRuleTests.Node node) : IClassFixture<WorkerRuleTests.Node>
{
    [Fact]
    public async Task A_refusal_fails_the_call_and_rules_see_the_earlier_ones()
    {
        var work = await BeginAsync("count-up");

        (await CallAsync(work, "Ada"))["result"]!.ToString().ShouldBe("Hello, Ada!");
        (await CallAsync(work, "Mallory"))["failure"]!["code"]!.ToString().ShouldBe("not-allowed");
        (await CallAsync(work, "Grace"))["result"]!.ToString().ShouldBe("Hello, Grace!");

        node.Judged.Where(call => call.Agent == "count-up").Select(call => call.Earlier.Count).ShouldBe([0, 1, 1]);
        (await node.GetSubTasksAsync("count-up")).Count.ShouldBe(2);
    }

    [Theory]
    [InlineData("yes", "Hello, Boss!")]
    [InlineData("no", "A person has refused this call.")]
    public async Task The_task_sleeps_until_a_person_has_answered(string answer, string outcome)
    {
        var name = $"ask-{answer}";
        var work = await BeginAsync(name);
        var open = await SendAsync(work, "Boss");
        ((bool)open["canSleep"]!).ShouldBeTrue();
        await node.SendAsync($"/v1/work/{work["token"]}/sleep", $$"""{"operations":[{{open["number"]}}]}""");
        await node.UntilAsleepAsync(name);

        var question = (await node.GetSubTasksAsync(name)).ShouldHaveSingleItem();
        await node.Services.GetRequiredService<InboxClient>().AnswerAsync($"{question["id"]}", answer);

        var ended = await CallAsync(await FetchAsync(name), "Boss");
        $"{ended["result"] ?? ended["failure"]!["message"]}".ShouldBe(outcome);
        node.Judged.Count(call => call.Agent == name).ShouldBe(answer == "yes" ? 1 + TestDefaults.Rechecks : 1);
    }

    [Fact]
    public async Task The_roles_of_two_rules_are_asked_one_after_the_other()
    {
        var (work, inbox) = (await BeginAsync("two-roles"), node.Services.GetRequiredService<InboxClient>());
        foreach (var role in (string[])["staff", "legal"])
        {
            var open = await SendAsync(work, "Board");
            await node.SendAsync($"/v1/work/{work["token"]}/sleep", $$"""{"operations":[{{open["number"]}}]}""");
            await node.UntilAsleepAsync("two-roles");

            var question = (await inbox.GetAsync()).Single(one => one.Text.Contains("Board"));
            question.Addressee.ShouldBe(Addressee.Role(role));
            await inbox.AnswerAsync(question.Id, "yes");
            work = await FetchAsync("two-roles");
        }

        (await CallAsync(work, "Board"))["result"]!.ToString().ShouldBe("Hello, Board!");
    }

    [Fact]
    public async Task A_question_that_expires_is_passed_on_with_its_four_eyes()
    {
        var (work, inbox) = (await BeginAsync("passed-on"), node.Services.GetRequiredService<InboxClient>());
        var question = (await Wait.UntilAsync(FindAsync, found => found is not null))!;

        (await Should.ThrowAsync<AgentNetException>(() => inbox.AnswerAsync(question.Id, "yes"))).Code.ShouldBe("four-eyes");
        using (CurrentPerson.Use("dan", "director")) await inbox.AnswerAsync(question.Id, "yes");

        (await CallAsync(work, "Queen"))["result"]!.ToString().ShouldBe("Hello, Queen!");

        async Task<OpenQuestion?> FindAsync()
        {
            await SendAsync(work, "Queen");
            return (await inbox.GetAsync()).FirstOrDefault(one => one.Addressee == Addressee.Role("director"));
        }
    }

    private async Task<JsonNode> BeginAsync(string name)
    {
        await node.SendAsync("/v1/agents", new { id = $"{name}-1", capabilities = new[] { new { name } } });
        await node.SendAsync("/v1/tasks", new { id = name, capability = name });
        return await FetchAsync(name);
    }

    private Task<JsonNode> FetchAsync(string name) => node.SendAsync($"/v1/work?agent={name}-1&wait=60");

    private Task<JsonNode> SendAsync(JsonNode work, string name) =>
        node.SendAsync($"/v1/work/{work["token"]}/operations", new { call = new { capability = "greet", input = new { name } }, wait = true });

    private Task<JsonNode> CallAsync(JsonNode work, string name) => Wait.UntilAsync(() => SendAsync(work, name), answer => $"{answer["state"]}" != "open");

    public sealed class Node : WorkerNode
    {
        public ConcurrentQueue<PendingCall> Judged { get; } = [];

        protected override void AddMore(AgentNetBuilder net) => net.AddCallRule(call =>
        {
            Judged.Enqueue(call);
            return call.Arguments.Get<string>("name") switch
            {
                "Mallory" => CallVerdict.Refuse("Not her."),
                "Boss" or "Board" => CallVerdict.Ask(Addressee.Role("staff")),
                "Queen" => CallVerdict.Ask(Addressee.Role("staff").Within(TimeSpan.FromMilliseconds(1), then: Addressee.Role("director")).WithFourEyes()),
                _ => CallVerdict.Allow,
            };
        }).AddCallRule("greet", call => call.Arguments.Get<string>("name") == "Board" ? CallVerdict.Ask(Addressee.Role("legal")) : CallVerdict.Allow);
    }
}
