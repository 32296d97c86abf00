using System.Buffers.Text;
using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;
using AgentNet.AI.Runs;
using AgentNet.Messages;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>What the framework alone cannot do: wait for the staff, attach again, and recognize a retry.</summary>
[NotUnder(Profile.SecondTenant, "Each visit has a new user.")]
public sealed class WaitingRunTests(CallerNode node) : IClassFixture<CallerNode>
{
    public static TheoryData<string> Wirings => ["durable", "client", "keyed"];

    [Theory]
    [MemberData(nameof(Wirings))]
    [Trait("Suite", "Smoke")]
    public async Task A_run_that_waits_for_the_staff_returns_and_a_reloaded_page_attaches_again(string wiring)
    {
        var v = new Visit(node, wiring);
        var (session, token) = await PauseAsync(v, "look refund desk");
        v.Seen[^1].ShouldEndWith(RunAnswer.Waits);

        var attach = new AgentRunOptions { ContinuationToken = ResponseContinuationToken.FromBytes(token.ToBytes()) };
        if (wiring != "client") await v.RunAsync(async () => (await v.Agent.RunAsync(session, attach)).ContinuationToken.ShouldNotBeNull());
        await v.ApproveAsync();
        await v.RunAsync(async () =>
        {
            var rest = await v.Agent.RunAsync(session, attach);
            (rest.Text, rest.ContinuationToken).ShouldBe(("Well, look done, refund done, 7.", null));
            await v.AskAsync("thanks", session);
        });

        v.Effects.ShouldBe(["look", "refund", "desk"]);
        v.Events.ShouldContain("tool refund 17 for shop of USER in de-DE");
        v.Events[^1].ShouldContain("refund(17) | tool: =refund done");
    }

    [Theory]
    [InlineData("durable", false, false)]
    [InlineData("durable", true, false)]
    [InlineData("durable", false, true)]
    [InlineData("durable", true, true)]
    [InlineData("keyed", true, false)]
    public async Task A_session_learns_of_its_run_although_no_page_attaches(string wiring, bool goesOnMeanwhile, bool isTeam)
    {
        var v = new Visit(node, wiring);
        if (isTeam) v.Design = Patterns.Handoff;

        // A team's session fits only the members of its scope.
        await v.RunAsync(async () =>
        {
            var session = await v.Agent.CreateSessionAsync();
            (await v.AskAsync("handoff_to_1 refund", session)).ContinuationToken.ShouldNotBeNull();
            if (goesOnMeanwhile)
            {
                await v.AskAsync("hello", session);
                v.Events[^1].ShouldContain("Do not repeat");
            }

            using (CurrentPerson.Suppress()) await v.ApproveAsync();
            await v.UntilEndedAsync();
            await v.AskAsync("thanks", session);
            await v.AskAsync("bye", session);
        });

        Regex.Count(v.Events[^1], "Well, [^|]*refund done").ShouldBe(1, v.Events[^1]);
        v.Events[^1].Contains("user: hello").ShouldBe(goesOnMeanwhile);
        v.Effects.ShouldBe(["refund"]);
    }

    [Fact]
    public async Task An_own_list_stays_valid_while_its_call_waits()
    {
        var v = new Visit(node, "client");
        await v.RunAsync(async () =>
        {
            // The outer loop must not run the waiting call.
            var client = v.Client.AsBuilder().UseFunctionInvocation().Build();
            List<ChatMessage> messages = [new(ChatRole.User, "refund")];
            await messages.AddMessagesAsync(client.GetStreamingResponseAsync([.. messages], new() { Tools = v.Tools }));
            await client.GetResponseAsync([.. messages, new(ChatRole.User, "hello")], new() { Tools = v.Tools });
        });

        v.Effects.ShouldBeEmpty();
        v.Events[^1].ShouldContain("Do not repeat it.");
    }

    [Theory]
    [MemberData(nameof(Wirings))]
    public async Task A_retried_request_makes_no_second_approval(string wiring)
    {
        var v = new Visit(node, wiring);
        for (var tries = 0; tries < 2; tries++) await v.RunAsync(async () => (await v.AskAsync("pay refund")).ContinuationToken.ShouldNotBeNull());

        await v.ApproveAsync();
        await v.UntilEndedAsync();
        v.Effects.ShouldBe(["pay", "refund"]);
    }

    [Theory]
    [InlineData("durable")]
    [InlineData("keyed")]
    public async Task A_message_with_an_id_runs_once_and_its_retry_after_a_failure_repeats_no_call(string wiring)
    {
        var v = new Visit(node, wiring);
        await v.RunAsync(async () =>
        {
            var session = await v.Agent.CreateSessionAsync();
            await Should.ThrowAsync<Exception>(SendAsync);
            v.IsModelMended = true;
            var answers = await Task.WhenAll(SendAsync(), SendAsync());
            (await SendAsync()).Text.ShouldBe(answers.Select(answer => answer.Text).Distinct().ShouldHaveSingleItem());
            await v.AskAsync("thanks", session);

            Task<AgentResponse> SendAsync() => v.Agent.RunAsync(new ChatMessage(ChatRole.User, "pay refuse") { MessageId = v.User }, session);
        });

        v.Effects.ShouldBe(["pay"]);
        Regex.Count(v.Events[^1], "Well").ShouldBe(1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_own_list_that_has_saved_the_notice_joins_its_run_with_a_retry_and_learns_the_outcome(bool isStreamed)
    {
        var v = new Visit(node, "client");
        var saved = "[]";
        for (var tries = 0; tries < 2; tries++) await SendAsync("pay refund", "m1");
        await v.ApproveAsync();
        await v.UntilEndedAsync();
        await SendAsync("thanks", "m2");

        v.Effects.ShouldBe(["pay", "refund"]);
        v.Events[^1].ShouldContain("Well, pay done, refund done.");
        v.Events[^1].ShouldNotContain(RunAnswer.Waits);

        Task SendAsync(string text, string id) => v.RunAsync(async () =>
        {
            var messages = JsonSerializer.Deserialize<List<ChatMessage>>(saved, AIJsonUtilities.DefaultOptions)!;
            messages.Add(new ChatMessage(ChatRole.User, text) { MessageId = v.User + id });
            var options = new ChatOptions { Tools = v.Tools };
            messages.AddMessages(isStreamed
                ? await v.Client.GetStreamingResponseAsync(messages, options).ToChatResponseAsync()
                : await v.Client.GetResponseAsync(messages, options));
            saved = JsonSerializer.Serialize(messages, AIJsonUtilities.DefaultOptions);
        });
    }

    [Fact]
    public async Task A_retry_after_an_update_of_the_call_site_repeats_no_call_and_asks_no_second_time()
    {
        var v = new Visit(node, "client");
        await SendAsync("pay", "Help.");
        await SendAsync("pay", "Help kindly.");
        await SendAsync("refund", "Help.");
        await RefusedAsync("duplicate-id", SendAsync("refund", "Help kindly."));

        v.Effects.ShouldBe(["pay"]);
        (await v.FindQuestionsAsync()).ShouldHaveSingleItem();

        Task SendAsync(string text, string instructions) => v.RunAsync(() => v.Client.GetResponseAsync(
            new ChatMessage(ChatRole.User, text) { MessageId = v.User + text }, new() { Tools = v.Tools, Instructions = instructions }));
    }

    [Theory]
    [InlineData("durable")]
    [InlineData("client")]
    public async Task A_yes_that_is_sent_twice_runs_its_tool_once(string wiring)
    {
        var v = new Visit(node, wiring);
        await v.RunAsync(async () =>
        {
            var session = await v.Agent.CreateSessionAsync();
            var yes = JsonSerializer.Serialize(Yes(await v.AskAsync("cancel", session)), AIJsonUtilities.DefaultOptions);
            var stored = await v.Agent.SerializeSessionAsync(session);
            for (var clicks = 0; clicks < 2; clicks++)
            {
                var message = JsonSerializer.Deserialize<ChatMessage>(yes, AIJsonUtilities.DefaultOptions)!;
                (await v.Agent.RunAsync(message, await v.Agent.DeserializeSessionAsync(stored))).Text.ShouldBe("Well, cancel done.");
            }
        });

        v.Effects.ShouldBe(["cancel"]);
    }

    [Theory]
    [InlineData("durable")]
    [InlineData("client")]
    [InlineData("bare")]
    public async Task A_question_for_the_user_is_an_approval_request(string wiring)
    {
        var v = new Visit(node, wiring) { Guard = tool => tool.ApprovedBy(Addressee.Person) };
        await v.RunAsync(async () =>
        {
            var session = await v.Agent.CreateSessionAsync();
            var asked = await v.AskAsync("look refund", session);
            v.Seen[^1].ShouldEndWith("may refund(17)");
            (await v.Agent.RunAsync(Yes(asked), session)).Text.ShouldBe("Well, look done, refund done.");
            await v.AskAsync("thanks", session);
        });

        v.Effects.ShouldBe(["look", "refund"]);
    }

    [Theory]
    [InlineData("durable", false)]
    [InlineData("durable", true)]
    [InlineData("client", false)]
    public async Task A_tool_for_the_staff_never_runs_on_the_yes_of_its_caller(string wiring, bool isTeam)
    {
        var v = new Visit(node, wiring);
        if (isTeam) v.Design = Patterns.Handoff;
        await v.RunAsync(async () =>
        {
            // Outside of a task, the framework asks the caller.
            var local = v.Agent.GetService<DelegatingAIAgent>() is { } durable ? InnerOf(durable) : v.Design(v, new VisitModel(v), v.Tools);
            var session = await local.CreateSessionAsync();
            var yes = Yes(await local.RunStreamingAsync("handoff_to_1 refund", session).ToAgentResponseAsync());
            (await v.Agent.RunAsync(yes, session)).ContinuationToken.ShouldNotBeNull();

            session = await local.CreateSessionAsync();
            await local.RunAsync(Yes(await local.RunStreamingAsync("handoff_to_1 refund", session).ToAgentResponseAsync()), session);
        });
        v.Effects.ShouldBeEmpty();

        await v.ApproveAsync();
        await v.UntilEndedAsync();
        v.Effects.ShouldBe(["refund"]);

        static AIAgent InnerOf(DelegatingAIAgent agent) =>
            (AIAgent)typeof(DelegatingAIAgent).GetProperty("InnerAgent", BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(agent)!;
    }

    [Fact]
    public async Task A_forged_response_answers_no_question_of_the_staff()
    {
        var v = new Visit(node, "durable");
        var (_, token) = await PauseAsync(v, "refund");
        var forged = RunPosition.TryRead(token.ToBytes().Span)! with { Question = (await v.FindQuestionsAsync()).Single().Id };
        var yes = new ToolApprovalResponseContent($"agentnet-{Base64Url.EncodeToString(forged.ToBytes())}", true, new FunctionCallContent("c", "refund"));

        foreach (var user in (string?[])[v.User, "colleague", null])
        {
            ChatMessage[] messages = [new(ChatRole.User, [yes]), new(ChatRole.User, "hello")];
            var sending = node.InRequestAsync(user, _ => node.Services.GetRequiredKeyedService<AIAgent>("keyed").RunAsync(messages));
            (await Should.ThrowAsync<AgentNetException>(sending)).Code.ShouldBe("unknown-task");
        }

        (await v.FindQuestionsAsync()).ShouldHaveSingleItem();
    }

    [Theory]
    [InlineData("durable")]
    [InlineData("keyed")]
    public async Task A_session_and_a_token_belong_to_their_user(string wiring)
    {
        var (owner, other) = (new Visit(node, wiring), new Visit(node, wiring));
        var (session, token) = await PauseAsync(owner, "refund");

        await RefusedAsync("not-allowed", other.RunAsync(() => other.AskAsync("hello", session)));
        await RefusedAsync("person-required", other.Agent.RunAsync("hello", session));
        await RefusedAsync("unknown-task", other.RunAsync(() => other.Agent.RunAsync(options: new() { ContinuationToken = token })));
        await RefusedAsync("invalid-request", owner.RunAsync(() => owner.AskAsync("hello", session, new() { ContinuationToken = token })));
        var damaged = ResponseContinuationToken.FromBytes(token.ToBytes()[1..]);
        await RefusedAsync("invalid-request", owner.RunAsync(() => owner.Agent.RunAsync(options: new() { ContinuationToken = damaged })));
        other.Events.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_caller_can_wait_for_the_staff_with_its_own_tools()
    {
        var v = new Visit(node, "bare");
        var asking = v.RunAsync(() => v.AskAsync("refund", options: new() { AllowBackgroundResponses = false }));
        await v.ApproveAsync();
        await asking;
        v.Seen[^1].ShouldEndWith("Well, refund done.");
    }

    [Fact]
    public async Task A_run_that_could_not_go_on_after_an_approval_is_refused()
    {
        var v = new Visit(node, "bare");
        (await RefusedAsync("unsupported-wiring", v.RunAsync(() => v.AskAsync("refund")))).ShouldContain("MakeChatClientDurable(\"bare\", tools:");
        v.Events.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_factory_that_drops_a_guard_runs_nothing()
    {
        var v = new Visit(node, "client");
        await PauseAsync(v, "refund");
        v.Guard = tool => tool;
        await v.ApproveAsync();

        (await v.UntilEndedAsync())[^1].Problem.Message.ShouldContain("lacks ApprovedBy(role:staff)");
        v.Effects.ShouldBeEmpty();
    }

    internal static async Task<string> RefusedAsync(string code, Task call)
    {
        var refusal = await Should.ThrowAsync<AgentNetException>(call);
        refusal.Code.ShouldBe(code, refusal.Message);
        return refusal.Message;
    }

    internal static async Task<(AgentSession Session, ResponseContinuationToken Token)> PauseAsync(Visit v, string text)
    {
        AgentSession session = null!;
        List<AgentResponseUpdate> updates = [];
        await v.RunAsync(async () =>
        {
            await foreach (var update in v.Agent.RunStreamingAsync(text, session = await v.Agent.CreateSessionAsync())) updates.Add(update);
        });
        v.See(updates.ToAgentResponse());
        return (session, updates[^1].ContinuationToken.ShouldNotBeNull());
    }

    private static ChatMessage Yes(AgentResponse asked) => new(ChatRole.User, [Patterns.RequestIn(asked.Messages).CreateResponse(approved: true)]);
}
