using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Signals;
using AgentNet.Tasks;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Tests.Node.Guest;

/// <summary>What an actor gets when it sends to /user/agents/NAME.</summary>
[NotUnder(Profile.Tenant, "Actors belong to no tenant.")]
public sealed class SelectionTests(SelectionTests.ShopNode node) : IClassFixture<SelectionTests.ShopNode>
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private Ledger Ledger => node.Services.GetRequiredService<Ledger>();

    [Theory]
    [InlineData("clerk")]
    [InlineData("clerk-2")]
    [InlineData("clerk@ada")]
    public async Task A_record_goes_to_the_capability_that_takes_its_type(string agent) =>
        (await Select(agent).Ask<Quote>(new Wish("tea"), Patience)).ShouldBe(new Quote("tea", 3));

    [Theory]
    [InlineData("clerk", 1.5, "No capability or handler of clerk takes a Double")]
    [InlineData("clerk", 7, "Several methods of clerk take a Int32")]
    [InlineData("nobody", 7, "has no agent 'nobody'")]
    public async Task Any_other_object_gets_a_problem_and_becomes_a_dead_letter(string agent, object sent, string advice)
    {
        (await Should.ThrowAsync<AgentNetException>(() => Select(agent).Ask(sent, Patience))).Message.ShouldContain(advice);

        await Wait.UntilAsync(
            () => node.Services.GetRequiredService<MessageClient>().GetDeadLettersAsync(),
            found => found.Letters.Any(letter => letter.Reason.Message.Contains(advice)));
    }

    [Fact]
    public async Task A_record_that_breaks_its_own_type_gets_a_problem() =>
        (await Should.ThrowAsync<AgentNetException>(() => Select("clerk").Ask(new Wish(null!), Patience))).Code.ShouldBe("invalid-json");

    [Fact]
    public async Task The_answer_to_a_misspelt_field_can_be_matched()
    {
        var answer = await AskAsync("clerk", """{ "type": "pay", "contnet": 19, "correlationId": "mine" }""");

        ($"{answer["problem"]!["code"]}", $"{answer["correlationId"]}").ShouldBe(("invalid-json", "mine"));
        $"{answer["problem"]!["message"]}".ShouldNotContain("Letter");
    }

    [Fact]
    public async Task A_task_that_has_begun_outlives_the_time_of_its_message()
    {
        var answer = await AskAsync("clerk", """{ "type": "refund", "content": 17, "id": "refund-17", "timeToLiveSeconds": 5 }""");
        $"{answer["problem"]!["message"]}".ShouldContain("its task refund-17");
        await Task.Delay(TimeSpan.FromSeconds(1));

        await node.Services.GetRequiredService<SignalClient>().SendAsync("bank", "17");

        (await node.Services.GetRequiredService<TaskClient>().WaitAsync("refund-17")).State.ShouldBe(TaskState.Completed);
    }

    [Fact]
    public async Task A_request_with_an_id_can_be_repeated_and_its_answer_matched()
    {
        for (var time = 0; time < 6; time++)
        {
            (await AskAsync("clerk", """{ "type": "pay", "content": 18, "id": "pay-18", "correlationId": "mine" }""")).ToJsonString()
                .ShouldBe("""{"content":"Paid 18","id":"pay-18","correlationId":"mine"}""");
        }

        Ledger.Entries.Count(entry => entry == "paid 18").ShouldBe(1);
        $"{(await AskAsync("clerk", """{ "type": "note", "content": "x", "id": "note" }"""))["problem"]!["message"]}".ShouldContain("\"durable\": true");
    }

    [Theory]
    [InlineData("clerk-1", "note", 200, false)]
    [InlineData("clerk-1", "note-async", 200, false)]
    [InlineData("clerk@bob", "note", 200, false)]
    [InlineData("clerk-1", "note", 30, true)]
    public async Task The_messages_of_one_sender_to_one_agent_start_in_order(string agent, string type, int count, bool isDurable)
    {
        var run = $"{Guid.NewGuid():n}";
        string[] notes = [.. Enumerable.Range(0, count).Select(number => $"{run} {number}")];
        await Wait.UntilAsync(() => Record.ExceptionAsync(() => Select("clerk-1").ResolveOne(Patience)), failure => failure is null);

        foreach (var note in notes) Select(agent).Tell(new JsonObject { ["type"] = type, ["content"] = note, ["durable"] = isDurable }.ToJsonString());

        (await Wait.UntilAsync(() => Ledger.Entries.Where(entry => entry.StartsWith(run)).ToList(), handled => handled.Count == count)).ShouldBe(notes);
    }

    [Fact]
    public async Task A_durable_message_is_confirmed_and_sent_once()
    {
        for (var time = 0; time < 2; time++)
            (await AskAsync("clerk", """{ "type": "note", "content": "once", "id": "once", "durable": true }""")).ToJsonString().ShouldBe("""{"id":"once"}""");

        await node.Services.GetRequiredService<TaskClient>().WaitAsync("once");
        Ledger.Entries.Count(entry => entry == "once").ShouldBe(1);
    }

    private ActorSelection Select(string agent) => node.Services.GetRequiredService<ActorSystem>().ActorSelection($"/user/agents/{agent}");

    private async Task<JsonNode> AskAsync(string agent, string json) => JsonNode.Parse(await Select(agent).Ask<string>(json, Patience))!;

    public sealed record Wish(string Item);

    public sealed record Quote(string Item, int Price);

    [Agent("clerk", Instances = 3)]
    public sealed class Clerk(Ledger ledger)
    {
        [Capability("quote")]
        public Quote Offer(Wish wish) => new(wish.Item, 3);

        [Capability("pay")]
        public string Pay(int order)
        {
            ledger.Entries.Enqueue($"paid {order}");
            return $"Paid {order}";
        }

        [Capability("refund")]
        public Task RefundAsync(int order, TaskContext context) => context.WaitForAsync("bank", $"{order}");

        [MessageHandler("note")]
        public void Note(string text) => ledger.Entries.Enqueue(text);

        [MessageHandler("note-async")]
        public async Task NoteAsync(string text)
        {
            ledger.Entries.Enqueue(text);
            await Task.Delay(TimeSpan.FromSeconds(1));
        }
    }

    public sealed class ShopNode : NodeFixture
    {
        protected override IHost Build()
        {
            var builder = TestHost.CreateBuilder(DataFolder, ("AgentNet:Defaults", TestDefaults.Newest));
            builder.AddAgentNet(net => net.AddAgent<Clerk>().Services.AddSingleton<Ledger>());
            return builder.Build();
        }
    }
}

public sealed class Ledger
{
    public ConcurrentQueue<string> Entries { get; } = [];
}
