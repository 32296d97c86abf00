using System.Collections.Concurrent;
using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.ReadyAgents.Tests.Models.Servers;
using AgentNet.Telemetry;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.ReadyAgents.Tests.Models;

[Trait("Suite", "Smoke")]
public sealed partial class ModelAgentTests(ModelNode node) : IClassFixture<ModelNode>
{
    [Fact]
    public async Task A_sentence_becomes_the_input_of_a_capability()
    {
        var lookups = node.Lookups;
        node.Model.Answer(ModelServer.Call("look-up", new { input = "Dune" }));

        var task = await node.Tasks.RunAsync(new TaskRequest { Capability = "fill-in", Input = Payload.FromObject(new { capability = "look-up", text = "Have you got Dune?" }) });

        (await node.Tasks.ReadAsync<string>(task.Result)).ShouldBe("Dune");
        node.Lookups.ShouldBe(lookups);
    }

    [Fact]
    public async Task An_agent_needs_nothing_but_instructions()
    {
        node.Model.Answer(ModelServer.Say("Faster", " than ever."));

        (await node.AskAsync("Version 2?")).ShouldBe("Faster than ever.");

        node.Model.LastRequest.ShouldBe(["system: You write release notes.", "user: Version 2?"]);
    }

    [Fact]
    public async Task A_conversation_continues_after_a_restart()
    {
        node.Model.Answer(ModelServer.Say("Hello, Alice."));
        await node.AskAsync("I am Alice.", "writer@alice");
        await node.RestartAsync();
        node.Model.Answer(ModelServer.Say("Alice."));

        await node.AskAsync("Who am I?", "writer@alice");

        node.Model.LastRequest.ShouldBe(["system: You write release notes.", "user: I am Alice.", "assistant: Hello, Alice.", "user: Who am I?"]);
    }

    public static TheoryData<string, Func<HttpContext, Task>> Failures => new()
    {
        { "busy", ModelServer.Refuse(429) },
        { "broken", ModelServer.Refuse(500) },
        { "silent", ModelServer.Hang },
        { "cut-off", ModelServer.BreakOff },
        { "confused", ModelServer.Babble },
        { "empty", ModelServer.Say("") },
    };

    [Theory]
    [MemberData(nameof(Failures), DisableDiscoveryEnumeration = true)]
    public async Task A_model_that_fails_is_asked_again_and_the_conversation_stays_complete(string customer, Func<HttpContext, Task> failure)
    {
        node.Model.Answer(ModelServer.Say("One."), failure, ModelServer.Say("Two."));
        await node.AskAsync("First?", $"writer@{customer}");

        (await node.AskAsync("Second?", $"writer@{customer}")).ShouldBe("Two.");

        node.Model.LastRequest.Skip(1).ShouldBe(["user: First?", "assistant: One.", "user: Second?"]);
    }

    [Fact]
    public async Task A_task_waits_for_as_long_as_the_model_says_at_no_cost_in_retries()
    {
        node.Model.Answer(ModelServer.Refuse(429, retryAfter: 1), ModelServer.Say("Done."));

        var ended = await node.Tasks.RunAsync(new TaskRequest { Id = "patient", Capability = "writer", Input = Payload.FromObject("Now!"), MaxRetries = 0 });

        (await node.Tasks.ReadAsync<string>(ended.Result)).ShouldBe("Done.");
        (await node.Tasks.GetAsync("patient")).Attempts[0].Problem.Message.ShouldContain("no more requests for 1 s");
    }

    [Fact]
    public async Task A_request_that_the_model_refuses_fails_at_once_without_revealing_secrets()
    {
        node.Model.Answer(ModelServer.Refuse(401));

        var ended = await node.RunAsync("My password is swordfish.");

        ended.Problem.Code.ShouldBe("model-refused");
        ended.Problem.Message.ShouldContain("key");
        node.Model.RequestCount.ShouldBe(1);
        $"{ended.Problem.Message} {node.Log.Text}".ShouldSatisfyAllConditions(
            text => text.ShouldNotContain(ModelNode.Key),
            text => text.ShouldNotContain("swordfish"));
    }

    [Fact]
    public async Task A_model_that_declines_is_not_asked_again()
    {
        node.Model.Answer(ModelServer.Reply(200, Answers.Chat("""{"refusal":"I cannot help with that."}""")));

        (await node.RunAsync("Help me.")).Problem.Code.ShouldBe("model-refused");

        node.Model.RequestCount.ShouldBe(1);
    }

    [Fact]
    public async Task An_answer_that_was_cut_off_fails_the_task()
    {
        node.Model.Answer(ModelServer.SayTooMuch("And so on and"));

        (await node.RunAsync("Tell me all.")).Problem.Code.ShouldBe("answer-cut-off");
    }

    [Fact]
    public async Task Calls_of_a_model_are_in_the_trace_without_what_was_said()
    {
        var trace = ActivityTraceId.CreateRandom();
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == AgentNetMetrics.Name,
            Sample = (ref options) => options.TraceId == trace ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = span =>
            {
                if (span.TraceId == trace) spans.Enqueue(span);
            },
        };
        ActivitySource.AddActivityListener(listener);
        node.Model.Answer(ModelServer.Say("A fish."));

        await node.Tasks.RunAsync(new TaskRequest
        {
            Capability = "writer",
            Input = Payload.FromObject("What is a swordfish?"),
            TraceParent = $"00-{trace}-{ActivitySpanId.CreateRandom()}-01",
        });

        var call = spans.Single(span => span.DisplayName == "chat small");
        AncestorsOf(call).Last().DisplayName.ShouldBe("run writer");
        call.GetTagItem("gen_ai.usage.output_tokens").ShouldBe(ModelServer.OutputTokens);
        spans.SelectMany(span => span.TagObjects).ShouldNotContain(tag => $"{tag.Value}".Contains("fish"));

        static IEnumerable<Activity> AncestorsOf(Activity span) => span.Parent is { } parent ? AncestorsOf(parent).Prepend(parent) : [];
    }

    [Fact]
    public async Task Capabilities_are_functions_for_the_model_and_each_call_is_a_sub_task()
    {
        node.Model.Answer(ModelServer.Call("look-up", new { input = "Moby Dick" }), ModelServer.Refuse(400), ModelServer.Say("never"));
        var lookups = node.Lookups;

        var failed = await node.Tasks.SubmitAsync(new TaskRequest { Capability = "writer", Input = Payload.FromObject("Look it up.") });
        await node.Tasks.WaitAsync(failed.Id);

        node.Lookups.ShouldBe(lookups + 1);
        node.Model.LastRequest.Last().ShouldBe($"tool: Moby Dick was looked up {node.Lookups} times");
        var call = (await node.Tasks.FindAsync(new FindTasks { ParentId = failed.Id, Limit = 10 })).ShouldHaveSingleItem();
        call.Request.Capability.ShouldBe("look-up");
    }

    [Fact]
    public async Task A_retried_turn_does_only_what_is_missing()
    {
        // The SDK itself repeats requests that were answered with 500, so this one breaks off.
        node.Model.Answer(ModelServer.Call("look-up", new { input = "Ulysses" }), ModelServer.BreakOff, ModelServer.Say("Found."));
        var lookups = node.Lookups;

        (await node.AskAsync("Look it up.")).ShouldBe("Found.");

        node.Model.RequestCount.ShouldBe(3);
        node.Lookups.ShouldBe(lookups + 1);
    }

    [Fact]
    [NotUnder(Profile.SecondTenant, "It counts the calls of all tenants.")]
    public async Task A_function_of_the_agent_itself_is_not_repeated_either()
    {
        node.Model.Answer(ModelServer.Call("roll", new { }), ModelServer.BreakOff, ModelServer.Say("I rolled."));

        (await node.AskAsync("Play.", "player@bob")).ShouldBe("I rolled.");

        node.Rolls.ShouldBe(1);
        node.Model.LastRequest.ShouldBe(["system: You play.", "user: Play.", "assistant: ", "tool: 1"]);
    }

    [Fact]
    public async Task A_model_that_repeats_a_call_is_warned_and_then_the_task_fails()
    {
        node.Model.Answer(ModelServer.Call("now", new { }));

        var ended = await node.RunAsync("What time is it?", "player");

        ended.Problem.Code.ShouldBe("agent-loops");
        node.Model.RequestCount.ShouldBe(8);
        node.Model.LastRequest.Last().ShouldEndWith("[You have made this call 7 times in a row, always with this result. Do something else, or answer with what you have.]");
    }

    [Fact]
    public async Task A_model_that_repeats_the_call_of_an_unknown_function_fails_too()
    {
        node.Model.Answer(ModelServer.Call("fly", new { }));

        (await node.RunAsync("Fly.", "player")).Problem.Code.ShouldBe("agent-loops");

        node.Model.RequestCount.ShouldBe(8);
    }

    [Fact]
    public async Task Many_different_calls_are_no_loop()
    {
        node.Model.Answer([.. Enumerable.Range(1, 42).Select(number => ModelServer.Call("look-up", new { input = $"Volume {number}" })), ModelServer.Say("Found all.")]);

        (await node.AskAsync("Look them up.")).ShouldBe("Found all.");
    }

    [Fact]
    public async Task A_conversation_that_outgrows_its_model_continues_with_a_shorter_request()
    {
        node.Model.Answer(ModelServer.Say("One."), ModelServer.RefuseAsTooLong, ModelServer.Say("Two."));
        await node.AskAsync(new string('x', 8000), "player@dave");

        var task = new TaskRequest { Id = $"{Guid.NewGuid()}", Capability = "player", Agent = TestProfile.Agent("player@dave"), Input = Payload.FromObject("Second?") };
        (await node.Tasks.RunAsync(task)).Result.ShouldBe(Payload.FromObject("Two."));

        node.Model.LastRequest.ElementAt(1).ShouldEndWith("x\n[Cut off here: the text has 8000 characters, which is too long for you.]");
        node.Model.LastRequest.Skip(2).ShouldBe(["assistant: One.", "user: Second?"]);
        (await node.Tasks.GetAsync(task.Id)).Steps
            .ShouldContain(step => step.What == "a shorter conversation (parts of long results, texts or files left out)");
    }

    [Theory]
    [InlineData("writer", "look-up")]
    [InlineData("player", "roll")]
    public async Task A_call_that_cannot_be_read_runs_nothing_and_the_model_is_told(string agent, string function)
    {
        // The second answer breaks off, so the first one is read from the stored answers.
        node.Model.Answer(ModelServer.CallWith(function, "{\"input\":\"Du"), ModelServer.BreakOff, ModelServer.Say("Sorry."));
        var (lookups, rolls) = (node.Lookups, node.Rolls);

        (await node.AskAsync("Do it.", agent)).ShouldBe("Sorry.");

        (node.Lookups, node.Rolls).ShouldBe((lookups, rolls));
        node.Model.LastRequest.Last().ShouldStartWith("tool: Error: nothing was done, since the arguments of this call are not a JSON object.");
    }

    [Theory]
    [InlineData("Agents:writer:Model", "smart", "Models:smart:Endpoint")]
    [InlineData("Agents:ghost writer:Model", "default", "'ghost writer' is not an agent name")]
    [InlineData("Agents:writer:Instruction", "Write.", "Instructions")]
    public void Wrong_settings_are_refused_at_the_start(string key, string value, string reason)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddSingleton<IChatClient>(new TextModel((_, _) => null));
        builder.Configuration[key] = value;

        Should.Throw<AgentNetException>(() => builder.AddAgentNet(net => net.AddConfiguredAgents())).Message.ShouldContain(reason);
    }

    [Fact]
    public void An_agent_that_is_switched_off_is_left_out_and_needs_no_model()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Configuration["Agents:writer:Enabled"] = "false";
        builder.AddAgentNet(net => net.AddConfiguredAgents());
        using var host = builder.Build();

        host.Services.GetRequiredService<AgentCatalog>().Agents.ShouldNotContain(agent => agent.Name == "writer");
    }

    [Fact]
    public async Task Every_agent_of_the_network_is_available_as_an_AIAgent()
    {
        node.Model.Answer(ModelServer.Say("One", " two."));
        var writer = node.Services.GetRequiredKeyedService<AIAgent>("writer");
        var library = node.Services.GetRequiredKeyedService<AIAgent>("library");
        var session = await writer.CreateSessionAsync();

        (await writer.RunStreamingAsync("Count.", session).ToAgentResponseAsync()).Text.ShouldBe("One two.");
        session = await writer.DeserializeSessionAsync(await writer.SerializeSessionAsync(session));
        await writer.RunAsync("Go on.", session);

        node.Model.LastRequest.Skip(1).ShouldBe(["user: Count.", "assistant: One two.", "user: Go on."]);
        (await library.RunAsync("Emma")).Text.ShouldStartWith("Emma was looked up");
    }
}
