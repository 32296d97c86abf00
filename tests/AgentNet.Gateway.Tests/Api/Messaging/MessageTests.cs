using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AgentNet.Tenants;
using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Messaging;

[Collection(nameof(GatewayNode))]
public sealed class MessageTests(GatewayNode node)
{
    [Fact]
    public async Task An_agent_answers_a_message()
    {
        var reply = await node.PostAsync("/v1/messages", new { agent = "tester", type = "add", content = new[] { 1, 2, 3 } });

        reply["content"]!.GetValue<int>().ShouldBe(6);
    }

    [Theory]
    [InlineData("throw", "agent-error")]
    [InlineData("fail", "broken")]
    [InlineData("sing", "unknown-message")]
    public async Task A_reply_says_what_went_wrong(string type, string code)
    {
        var reply = await node.PostAsync("/v1/messages", new { agent = "tester-2", type });

        reply["agentId"]!.ToString().ShouldBe("tester-2");
        reply["problem"]!["code"]!.ToString().ShouldBe(code);
    }

    [Fact]
    public async Task An_agent_reads_what_the_sender_says()
    {
        var said = await node.PostAsync("/v1/messages", new { agent = "tester", type = "describe", sender = "weather", priority = 9, correlationId = "storm", kind = "command" });
        said["content"]!.ToString().ShouldBe("Command 9 storm weather True");

        var silent = await node.PostAsync("/v1/messages", new { agent = "tester", type = "describe" });
        silent["content"]!.ToString().ShouldBe($"Query 5 {silent["id"]}  True");
    }

    [Theory]
    [InlineData("""{ "agent": "tester", "type": "add", "priority": 11 }""", "422 invalid-request")]
    [InlineData("""{ "agent": "tester", "type": "add", "kind": "order" }""", "400 invalid-json")]
    [InlineData("""{ "agent": "tester", "type": "add", "replyTo": "nobody" }""", "404 unknown-agent")]
    [InlineData("""{ "agent": "tester", "type": "add", "timeToLiveSeconds": 0 }""", "422 invalid-request")]
    [InlineData("""{ "agent": "tester", "type": "add", "id": "a" }""", "422 invalid-request")]
    [InlineData("""{ "agent": "nobody", "type": "add", "durable": true }""", "404 unknown-agent")]
    [InlineData("""{ "agent": "tester", "type": "add", "durable": true, "id": "a b" }""", "422 invalid-id")]
    [InlineData("""{ "agent": "tester", "type": "add", "durable": true, "replyTo": "tester" }""", "422 invalid-request")]
    [InlineData("""{ "agent": "tester", "type": "add", "durable": true, "sender": "a\nb" }""", "422 invalid-request")]
    [InlineData("""{ "agent": "tester", "type": "add", "durable": true, "timeToLiveSeconds": 1e300 }""", "422 invalid-request")]
    public async Task A_message_that_cannot_be_meant_is_refused(string body, string refusal)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, "/v1/messages") { Content = new StringContent(body, new MediaTypeHeaderValue("application/json")) };

        (await node.RefusalOfAsync(request)).ShouldBe(refusal);
    }

    [Fact]
    public async Task The_reply_goes_to_the_agent_that_the_sender_names()
    {
        var sent = await node.Http.PostAsJsonAsync("/v1/messages", new { agent = "tester-1", type = "add", content = new[] { 1, 2 }, replyTo = "tester-2", correlationId = "sum" });
        sent.StatusCode.ShouldBe(HttpStatusCode.Accepted);
        (await TestAgent.HeardSum.Task).ShouldBe("3 from tester-1 about sum");

        await node.PostAsync("/v1/messages", new { agent = "tester-1", type = "add", content = "two", replyTo = "tester-2", correlationId = "typo" });
        await Wait.UntilAsync(() => TestAgent.News, news => news.Contains("typo schema-violation"));
    }

    [Theory]
    [InlineData("patient-1", "ping", "\"pong\"")]
    [InlineData("patient@alice", "ping", "\"pong\"")]
    [InlineData("patient@other~ada@example.com/1", "ping", "\"pong\"")]
    [InlineData("patient@alice", "status", """{"agentId":"patient@alice","status":"active","node":"n1"}""")]
    [InlineData("tester-1", "status", "\"cheerful\"")]
    public async Task Every_agent_answers_the_standard_messages(string agent, string type, string content) =>
        (await node.PostAsync("/v1/messages", new { agent, type }))["content"]!.ToJsonString().ShouldBe(content);

    [Fact]
    public async Task An_agent_says_what_it_can_do()
    {
        var reply = await node.PostAsync("/v1/messages", new { agent = "tester", type = "capabilities" });

        var greet = reply["content"]!.AsArray().Single(one => one!["name"]!.ToString() == "greet")!;
        greet["description"]!.ToString().ShouldBe("Greets a person by name.");
        greet["inputSchema"]!["required"]![0]!.ToString().ShouldBe("name");
    }

    [Fact]
    public async Task Messages_for_a_busy_agent_wait_in_the_order_of_their_priority()
    {
        await IntroduceAsync("clerk-1", "file");
        var first = node.PostAsync("/v1/messages", new { agent = "clerk-1", type = "file", content = "first" });
        var work = await FetchAsync();
        Task[] others = [.. new[] { 1, 9, 5 }.Select(priority => node.PostAsync("/v1/messages", new { agent = "clerk-1", type = "file", content = priority, priority, sender = "tester-1", correlationId = "case" }))];
        await Wait.UntilAsync(() => node.GetAsync("/v1/tasks?capability=file&state=pending"), found => found["tasks"]!.AsArray().Count == others.Length);

        var order = new List<string>();
        while (true)
        {
            order.Add(work["input"]!.ToString());
            (await node.Http.PostAsJsonAsync($"/v1/work/{work["token"]}/complete", "filed")).EnsureSuccessStatusCode();
            if (order.Count > others.Length) break;
            work = await FetchAsync();
        }

        order.ShouldBe(["first", "9", "5", "1"]);
        work["labels"]!.ToJsonString().ShouldBe("""["sender=tester-1","correlation-id=case"]""");
        await Task.WhenAll([first, .. others]);

        Task<JsonNode> FetchAsync() => node.GetAsync("/v1/work?agent=clerk-1&wait=60s");
    }

    [Fact]
    public async Task Agents_hear_who_joins_and_leaves()
    {
        await IntroduceAsync("visitor-1", "visit");
        await Wait.UntilAsync(() => TestAgent.News, value => value.Any(news => news.Contains("visitor-1") && news.EndsWith("joined")));

        await node.Http.DeleteAsync("/v1/agents/visitor-1");
        await Wait.UntilAsync(() => TestAgent.News, value => value.Any(news => news.Contains("visitor-1") && news.EndsWith("left")));
    }

    [Fact]
    [NotUnder(Profile.SecondTenant, "The agent hesitates only once.")]
    public async Task A_reply_that_comes_too_late_is_a_dead_letter()
    {
        var missed = await node.PostAsync("/v1/messages", new { agent = "tester-3", type = "hesitate", correlationId = "slow", timeToLiveSeconds = 0.5 });
        missed["code"]!.ToString().ShouldBe("no-answer");
        TestAgent.MayAnswer.SetResult();

        var letter = await Wait.UntilAsync(() => FindLetterAsync("hesitate_reply"), letter => letter is not null);
        letter!["problem"]!["code"]!.ToString().ShouldBe("late-reply");
        $"{letter["content"]} {letter["sender"]} {letter["correlationId"]}".ShouldBe("at last tester-3 slow");
        (await node.PostAsync($"/v1/deadletters/{letter["id"]}/resend", new { }))["code"]!.ToString().ShouldBe("invalid-request");
    }

    [Fact]
    [NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
    public async Task A_dead_letter_is_sent_again_until_an_agent_takes_it()
    {
        await node.PostAsync("/v1/messages", new { agent = "newcomer-1", type = "ping", correlationId = "hello" });
        var id = (await FindLetterAsync("ping"))!["id"];

        (await node.PostAsync($"/v1/deadletters/{id}/resend", new { }))["code"]!.ToString().ShouldBe("unknown-agent");
        (await FindLetterAsync("ping"))!["id"]!.ToString().ShouldBe($"{id}");

        await IntroduceAsync("newcomer-1", "visit");
        (await node.PostAsync($"/v1/deadletters/{id}/resend", new { }))["content"]!.ToString().ShouldBe("pong");
        (await FindLetterAsync("ping")).ShouldBeNull();
        (await node.PostAsync($"/v1/deadletters/{id}/resend", new { }))["code"]!.ToString().ShouldBe("unknown-dead-letter");
    }

    [Fact]
    public async Task A_dead_letter_is_deleted()
    {
        await node.PostAsync("/v1/messages", new { agent = "tester-1", type = "yodel" });
        var id = (await FindLetterAsync("yodel"))!["id"];

        (await node.Http.DeleteAsync($"/v1/deadletters/{id}")).EnsureSuccessStatusCode();

        (await FindLetterAsync("yodel")).ShouldBeNull();
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Delete, $"/v1/deadletters/{id}"))).ShouldBe("404 unknown-dead-letter");
    }

    [Theory]
    [InlineData("tester-2", "dance", "unknown-message")]
    [InlineData("nobody", "dance", "unknown-agent")]
    [InlineData("nobody@alice", "dance", "unknown-agent")]
    public async Task A_message_that_no_agent_takes_is_a_dead_letter(string agent, string type, string code)
    {
        await node.PostAsync("/v1/messages", new { agent, type, content = 1 });

        var found = await node.GetAsync("/v1/deadletters");
        var letter = found["deadLetters"]!.AsArray().First(letter => letter!["agentId"]!.ToString() == TenantId.AddToAgent(Tenant.Current.Name, agent))!;
        letter["type"]!.ToString().ShouldBe(type);
        letter["node"]!.ToString().ShouldBe("n1");
        letter["problem"]!["code"]!.ToString().ShouldBe(code);
        found["silentNodes"]!.AsArray().ShouldBeEmpty();
    }

    [Fact]
    public async Task A_broadcast_reaches_the_agents_with_its_tag()
    {
        await node.PostAsync("/v1/messages", new { type = "news", content = "missed", tag = "other" });
        await node.PostAsync("/v1/messages", new { type = "news", content = "rain", tag = "test", sender = "weather" });

        (await TestAgent.Heard.Task).ShouldBe("rain from weather");
    }

    [Fact]
    public async Task A_broadcast_that_names_a_capability_is_a_task_for_each_agent()
    {
        await node.PostAsync("/v1/messages", new { type = "greet", content = new { name = "Ada" }, tag = "test", correlationId = "choir" });

        await Wait.UntilAsync(() => node.GetAsync("/v1/tasks?label=correlation-id=choir&state=completed"), found => found["tasks"]!.AsArray().Count >= 4);
    }

    [Theory]
    [InlineData("tester-1", """{"content":"Hello, Ada!"}""")]
    [InlineData("nobody-1", """{"problem":{"code":"unknown-agent",""")]
    [InlineData("tester-1", """{"problem":{"code":"invalid-request",""", ", \"priority\": 12")]
    [InlineData("tester-1", """{"problem":{"code":"invalid-request",""", ", \"timeToLiveSeconds\": 1e99")]
    public async Task A_program_that_only_speaks_Akka_gets_an_answer(string agent, string expected, string more = "")
    {
        var address = node.Services.GetRequiredService<ActorSystem>() is ExtendedActorSystem system ? system.Provider.DefaultAddress : null;
        using var foreign = ActorSystem.Create("foreign", ConfigurationFactory.ParseString(
            "akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }"));

        var greeter = foreign.ActorSelection($"{address}/user/agents/{agent}");
        var answer = await greeter.Ask<string>($$"""{ "type": "greet", "content": { "name": "Ada" }{{more}} }""", TimeSpan.FromSeconds(10));

        answer.ShouldStartWith(expected);
    }

    private async Task IntroduceAsync(string id, string capability) =>
        (await node.Http.PostAsJsonAsync("/v1/agents", new { id, capabilities = new[] { new { name = capability } } })).EnsureSuccessStatusCode();

    private async Task<JsonNode?> FindLetterAsync(string type) =>
        (await node.GetAsync("/v1/deadletters"))["deadLetters"]!.AsArray().SingleOrDefault(letter => letter!["type"]!.ToString() == type);
}
