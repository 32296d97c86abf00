using System.Text.RegularExpressions;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>The application has died before it could save a session, and the user writes another message before they ask for the lost answer.</summary>
[NotUnder(Profile.SecondTenant, "Each visit has a new user.")]
public sealed class LateRetryTests(CallerNode node) : IClassFixture<CallerNode>
{
    [Theory]
    [InlineData("durable")]
    [InlineData("client")]
    [InlineData("keyed")]
    public async Task A_retry_after_another_message_repeats_no_call(string wiring)
    {
        var v = new Visit(node, wiring);
        await v.RunAsync(async () =>
        {
            await v.Agent.RunAsync(WithId(v, "pay"), await v.Agent.CreateSessionAsync());

            var saved = await v.Agent.CreateSessionAsync();
            await v.AskAsync("hello", saved);
            (await v.Agent.RunAsync(WithId(v, "pay"), saved)).Text.ShouldEndWith("pay done.");
        });

        v.Effects.ShouldBe(["pay"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stored_answer_names_its_model(bool isStreamed)
    {
        var v = new Visit(node, "client");
        await v.RunAsync(async () =>
        {
            (await SendAsync()).ModelId.ShouldBe("small");
            (await SendAsync()).ModelId.ShouldBe("small");
        });

        v.Events.ShouldHaveSingleItem();

        Task<ChatResponse> SendAsync() =>
            isStreamed ? v.Client.GetStreamingResponseAsync(WithId(v, "hello")).ToChatResponseAsync() : v.Client.GetResponseAsync(WithId(v, "hello"));
    }

    [Theory]
    [InlineData("durable")]
    [InlineData("client")]
    [InlineData("keyed")]
    public async Task A_retry_waits_for_a_tool_that_ignores_the_stop_of_its_run(string wiring)
    {
        using var button = new CancellationTokenSource();
        var end = new TaskCompletionSource<object?>();
        var calls = 0;
        var v = new Visit(node, wiring);
        v.Custom = stop =>
        {
            if (Interlocked.Increment(ref calls) > 1) return Task.FromResult<object?>("again");
            _ = button.CancelAsync();
            return end.Task;
        };

        await v.RunAsync(async () =>
        {
            var first = v.Agent.RunAsync(WithId(v, "custom"), cancellationToken: button.Token);
            await Wait.UntilAsync(v.FindTasksAsync, tasks => tasks is [{ EndedAt: > 0 }]);
            var retry = v.Agent.RunAsync(WithId(v, "custom"));

            // A retry that does not wait has called the tool by the end of two other runs.
            await v.AskAsync("look");
            await v.AskAsync("look");
            end.SetResult("late");
            (await retry).Text.ShouldEndWith("late.");
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        });

        calls.ShouldBe(1);
    }

    [Theory]
    [InlineData("durable")]
    [InlineData("client")]
    [InlineData("keyed")]
    public async Task Tries_with_other_options_that_arrive_at_once_make_each_call_once(string wiring)
    {
        var v = new Visit(node, wiring);
        await v.RunAsync(async () =>
        {
            var answers = await Task.WhenAll(Enumerable.Range(0, 4).Select(number =>
                v.Agent.RunAsync(WithId(v, "pay"), options: new ChatClientAgentRunOptions(new() { Instructions = $"It is {number} o'clock." }))));
            answers.ShouldAllBe(answer => answer.Text.EndsWith("pay done."));
        });

        v.Effects.ShouldBe(["pay"]);
    }

    [Fact]
    public async Task Such_a_retry_waits_for_the_first_run()
    {
        var (begun, end) = (new TaskCompletionSource(), new TaskCompletionSource<object?>());
        var v = new Visit(node, "durable") { Custom = _ => begun.TrySetResult() ? end.Task : Task.FromResult<object?>("again") };
        await v.RunAsync(async () =>
        {
            var first = v.Agent.RunAsync(WithId(v, "custom pay"), await v.Agent.CreateSessionAsync());
            await begun.Task;

            var saved = await v.Agent.CreateSessionAsync();
            await v.AskAsync("hello", saved);
            var retry = v.Agent.RunAsync(WithId(v, "custom pay"), saved);

            // A retry that does not wait has begun by the end of another whole run.
            await v.AskAsync("hello");
            end.SetResult("slow");
            (await Task.WhenAll(first, retry)).ShouldAllBe(answer => answer.Text.Contains("slow, "));
        });

        v.Effects.ShouldBe(["pay"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_session_has_the_run_once_however_often_a_page_attaches_later(bool wasSaved)
    {
        var v = new Visit(node, "durable");
        await v.RunAsync(async () =>
        {
            var session = await v.Agent.CreateSessionAsync();
            var token = await StreamAsync(v, "pay", session);
            if (!wasSaved) session = await v.Agent.CreateSessionAsync();

            for (var reloads = 0; reloads < 2; reloads++)
            {
                await v.AskAsync("hello", session);
                (await v.Agent.RunAsync(session, new() { ContinuationToken = token })).Text.ShouldBe("Well, pay done.");
                session = await v.Agent.DeserializeSessionAsync(await v.Agent.SerializeSessionAsync(session));
            }

            await v.AskAsync("thanks", session);
        });

        Regex.Count(v.Events[^1], "Well, pay done").ShouldBe(1, v.Events[^1]);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(33, false)]
    [InlineData(33, true)]
    public async Task Attaching_to_an_earlier_run_does_not_add_it_again(int laterRuns, bool isNewSession)
    {
        var v = new Visit(node, "durable");
        await v.RunAsync(async () =>
        {
            var session = await v.Agent.CreateSessionAsync();
            var first = await StreamAsync(v, "pay", session);
            var last = first;
            for (var number = 0; number < laterRuns; number++) last = await StreamAsync(v, "hello", session);
            if (isNewSession) await v.Agent.RunAsync(session = await v.Agent.CreateSessionAsync(), new() { ContinuationToken = last });

            (await v.Agent.RunAsync(session, new() { ContinuationToken = first })).Text.ShouldBe("Well, pay done.");
            await v.AskAsync("thanks", session);
        });

        Regex.Count(v.Events[^1], "Well, pay done").ShouldBe(1, v.Events[^1]);
    }

    private static async Task<ResponseContinuationToken?> StreamAsync(Visit v, string text, AgentSession session)
    {
        ResponseContinuationToken? token = null;
        await foreach (var update in v.Agent.RunStreamingAsync(text, session)) token ??= update.ContinuationToken;
        return token;
    }

    private static ChatMessage WithId(Visit v, string text) => new(ChatRole.User, text) { MessageId = v.User };
}
