using AgentNet.AI.Runs;
using AgentNet.Messages;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using static AgentNet.Gateway.Tests.Callers.WaitingRunTests;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>Runs whose caller stops them or leaves, or whose attempt dies.</summary>
[NotUnder(Profile.SecondTenant, "Each visit has a new user.")]
public sealed class InterruptedRunTests(CallerNode node) : IClassFixture<CallerNode>
{
    public static TheoryData<string> Wirings => WaitingRunTests.Wirings;

    [Theory]
    [MemberData(nameof(Wirings))]
    public async Task A_stop_button_cancels_the_running_tool_and_begins_no_other(string wiring)
    {
        using var button = new CancellationTokenSource();
        var cancelled = new TaskCompletionSource();
        var v = new Visit(node, wiring);
        v.Custom = async stop =>
        {
            stop.Register(cancelled.SetResult);
            _ = button.CancelAsync();
            await cancelled.Task;
            return "ignored the token";
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => v.RunAsync(() => v.Agent.RunAsync("custom pay", cancellationToken: button.Token)));

        (await v.FindTasksAsync()).ShouldHaveSingleItem().State.ShouldBe(TaskState.Cancelled);
        await Wait.UntilAsync(() => cancelled.Task.IsCompleted);
        v.Effects.ShouldBeEmpty();
    }

    [Theory]
    [MemberData(nameof(Wirings))]
    public async Task A_background_run_outlives_its_request_and_any_token_continues_its_stream(string wiring)
    {
        var left = new TaskCompletionSource<object?>();
        var v = new Visit(node, wiring) { Custom = _ => left.Task };
        var options = new AgentRunOptions { AllowBackgroundResponses = true };
        List<AgentResponseUpdate> updates = [];
        AgentSession? session = null;
        do
        {
            await v.RunAsync(async () =>
            {
                ChatMessage[] messages = session is null ? [new(ChatRole.User, "look custom pay")] : [];
                await foreach (var update in v.Agent.RunStreamingAsync(messages, session ??= await v.Agent.CreateSessionAsync(), options))
                {
                    updates.Add(update);
                    if (update.Contents.Any(content => content is not UsageContent)) break;
                }
            });
            left.TrySetResult("late");
        }
        while ((options.ContinuationToken = updates[^1].ContinuationToken) is not null && updates.Count < 50);

        string.Concat(updates.Select(update => update.Text)).ShouldBe("Well, look done, late, pay done.");
        updates.SelectMany(update => update.Contents).OfType<FunctionCallContent>().Select(call => call.Name).ShouldBe(["look", "custom", "pay"]);
        v.Events.ShouldContain("tool pay 17 for shop of USER in de-DE");
    }

    [Theory]
    [InlineData("durable", true)]
    [InlineData("durable", false)]
    [InlineData("client", true)]
    [InlineData("keyed", false)]
    public async Task A_retried_stream_says_so_and_its_joined_text_is_only_the_new_one(string wiring, bool keepsCaller)
    {
        var page = "";
        var v = new Visit(node, wiring) { KeepsCaller = keepsCaller, BeforeBreak = () => Wait.UntilAsync(() => page.Contains("40")) };
        List<AgentResponseUpdate> updates = [];
        await v.RunAsync(async () =>
        {
            await foreach (var update in v.Agent.RunStreamingAsync("look break"))
            {
                page += update.Text;
                updates.Add(update);
            }
        });

        page.ShouldBe($"Your refund is 40 {RunUpdates.Interrupted}We pay forty.");
        updates.ToAgentResponse().Text.ShouldBe("We pay forty.");
        v.Effects.ShouldBe(["look"]);
    }

    [Fact]
    public async Task Without_a_factory_a_run_ends_with_its_caller_and_repeats_nothing()
    {
        var v = new Visit(node, "bare") { DiesAt = 3, Guard = tool => tool };

        (await RefusedAsync("caller-gone", v.RunAsync(() => v.AskAsync("look pay")))).ShouldContain("tools: services =>");

        v.Effects.ShouldBe(["look"]);
        node.Log.Text.ShouldContain("bare (caller-gone): a run fails after a crash");
    }

    [Fact]
    public async Task A_client_that_calls_no_functions_refuses_them()
    {
        var v = new Visit(node, "loopless");
        (await RefusedAsync("unsupported-wiring", v.RunAsync(() => v.AskAsync("look")))).ShouldContain("UseFunctionInvocation()");
        await v.RunAsync(async () => (await v.Client.GetResponseAsync("hello")).Text.ShouldBe("Well, ."));
    }

    [Fact]
    public async Task A_tool_runs_in_the_contexts_of_its_caller()
    {
        var ambient = new AsyncLocal<string>();
        var posted = new PostingContext();
        var v = new Visit(node, "client") { Custom = _ => Task.FromResult<object?>($"{ambient.Value} {SynchronizationContext.Current == posted}") };
        await v.RunAsync(async () =>
        {
            ambient.Value = "mine";
            SynchronizationContext.SetSynchronizationContext(posted);
            (await v.Client.GetResponseAsync("custom", new() { Tools = v.Tools })).Text.ShouldBe("Well, mine True.");
        });
    }

    private sealed class PostingContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => ThreadPool.QueueUserWorkItem(_ =>
        {
            SetSynchronizationContext(this);
            d(state);
        });
    }
}
