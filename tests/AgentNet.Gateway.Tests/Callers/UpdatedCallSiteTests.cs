using AgentNet.AI.Runs;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Retries;
using Microsoft.Extensions.AI;
using static AgentNet.Gateway.Tests.Callers.WaitingRunTests;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>The tools of a call site change while its run waits for the staff.</summary>
[NotUnder(Profile.SecondTenant, "Each visit has a new user.")]
public sealed class UpdatedCallSiteTests(CallerNode node) : IClassFixture<CallerNode>
{
    [Fact]
    public async Task A_run_goes_on_with_a_renamed_tool_and_without_one_that_it_has_not_called()
    {
        var v = new Visit(node, "client");
        await PauseAsync(v, "refund");
        var renamed = AIFunctionFactory.Create((int order) => v.NoteAsync($"tool pay_back {order}"), "pay_back").ApprovedBy(Addressee.Role("staff"));
        v.Update = tool => tool.Name switch { "refund" => renamed.FormerlyNamed("refund"), "look" => null, _ => tool };
        await v.ApproveAsync();

        var run = (await Wait.UntilAsync(v.FindTasksAsync, tasks => tasks[^1] is { EndedAt: > 0 } or { IsHeld: true }))[^1];
        run.State.ShouldBe(TaskState.Completed, run.Problem?.Message);
        v.Effects.ShouldBe(["pay_back"]);
    }

    [Theory]
    [InlineData("client")]
    [InlineData("durable")]
    public async Task A_run_goes_on_without_a_tool_whose_call_has_finished(string wiring)
    {
        var v = new Visit(node, wiring);
        await PauseAsync(v, "look refund");
        v.Effects.ShouldBe(["look"]);
        v.Update = tool => tool.Name == "look" ? null : tool;
        await v.ApproveAsync();

        var run = (await Wait.UntilAsync(v.FindTasksAsync, tasks => tasks[^1] is { EndedAt: > 0 } or { IsHeld: true }))[^1];
        run.State.ShouldBe(TaskState.Completed, run.Problem?.Message);
        v.Effects.ShouldBe(["look", "refund"]);
        v.Events[^1].ShouldNotContain("no longer exists");
    }

    [Fact]
    public async Task A_run_goes_on_after_a_crash_although_no_tool_is_left()
    {
        var v = new Visit(node, "client") { DiesAt = 3 };
        v.Update = tool => v.HasDied ? null : tool;

        await v.RunAsync(async () => (await v.AskAsync("look")).Text.ShouldBe("Well, look done."));
        v.HasDied.ShouldBeTrue();
        v.Effects.ShouldBe(["look"]);
    }

    [Fact]
    public async Task A_run_is_held_while_the_tool_of_its_approved_call_is_missing()
    {
        var v = new Visit(node, "client");
        await PauseAsync(v, "refund");
        v.Update = tool => tool.Name == "refund" ? null : tool;
        await v.ApproveAsync();

        var held = (await Wait.UntilAsync(v.FindTasksAsync, tasks => tasks.Any(task => task.IsHeld))).Single(task => task.IsHeld);
        held.Problem!.Message.ShouldContain("--again");
        v.Effects.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_caller_is_told_that_its_run_is_held()
    {
        var v = new Visit(node, "client");
        var message = new ChatMessage(ChatRole.User, "refund") { MessageId = v.User };
        var tools = Array.Empty<AITool>();
        await v.RunAsync(() => v.Client.GetResponseAsync(message, new() { Tools = tools = v.Tools }));
        v.Update = tool => tool.Name == "refund" ? null : tool;
        await v.ApproveAsync();
        await Wait.UntilAsync(v.FindTasksAsync, tasks => tasks.Any(task => task.IsHeld));

        await v.RunAsync(async () => (await v.Client.GetResponseAsync(message, new() { Tools = tools })).Text.ShouldEndWith(RunAnswer.IsHeld));
    }

    [Theory]
    [InlineData(false, "its tool 'own_lacking' was made at the call site")]
    [InlineData(true, "its factory throws IOException")]
    public async Task The_first_call_warns_of_a_factory_that_could_not_replace_its_tools(bool throws, string warning)
    {
        var v = new Visit(node, "client");
        var name = throws ? "own_throwing" : "own_lacking";
        await v.RunAsync(async () =>
        {
            if (throws) v.Update = _ => throw new IOException("No tools.");
            (await v.Client.GetResponseAsync(name, new() { Tools = [AIFunctionFactory.Create(() => "ok", name)] })).Text.ShouldBe("Well, ok.");
        });

        node.Log.Text.ShouldContain(warning);
    }

    [Theory]
    [InlineData(true, "lacks ApprovedBy(role:boss)")]
    [InlineData(false, "its tool 'own_approved' was made at the call site")]
    public async Task A_run_is_rejected_if_its_factory_could_not_make_the_approved_call(bool hasTool, string reason)
    {
        var v = new Visit(node, "client");
        var tool = AIFunctionFactory.Create(() => "ok", hasTool ? "look" : "own_approved");
        await v.RunAsync(async () =>
        {
            await v.Client.GetResponseAsync("hello", new() { Tools = [tool] });
            var guarded = new ChatOptions { Tools = [tool.ApprovedBy(Addressee.Role("boss"))] };
            (await Should.ThrowAsync<AgentNetException>(() => v.Client.GetResponseAsync(tool.Name, guarded))).Message.ShouldContain(reason);
        });

        (await v.FindQuestionsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_token_and_the_model_learn_the_outcome_of_an_operators_retry()
    {
        var v = new Visit(node, "client");
        var (session, token) = await PauseAsync(v, "refund");
        var guard = v.Guard;
        v.Guard = tool => tool;
        await v.ApproveAsync();
        var failed = (await v.UntilEndedAsync()).Single(task => task.State == TaskState.Failed);

        v.Guard = guard;
        await node.Get<RetryClient>().RetryAsync(failed.Request.Id);
        await v.UntilEndedAsync();

        await v.RunAsync(async () =>
        {
            await v.AskAsync("thanks", session);
            (await v.Agent.RunAsync(session, new() { ContinuationToken = token })).Text.ShouldBe("Well, refund done.");
        });
        v.Effects.ShouldBe(["refund"]);
        v.Events[^1].ShouldContain("Well, refund done.");
    }

    [Fact]
    public async Task A_session_learns_the_outcome_of_an_operators_retry()
    {
        var v = new Visit(node, "durable");
        var (session, _) = await PauseAsync(v, "refund refuse");
        await v.ApproveAsync();
        var failed = (await v.UntilEndedAsync()).Single(task => task.State == TaskState.Failed);

        v.IsModelMended = true;
        await node.Get<RetryClient>().RetryAsync(failed.Request.Id);
        await v.UntilEndedAsync();

        await v.RunAsync(() => v.AskAsync("thanks", session));
        v.Events[^1].ShouldContain("Well, refund done.");
    }
}
