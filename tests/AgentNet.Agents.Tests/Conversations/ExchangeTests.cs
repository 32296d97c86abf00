using AgentNet.Agents;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Signals;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Conversations;

public sealed class ExchangeTests : IClassFixture<ConversationNode>
{
    private readonly ConversationNode _node;
    private readonly StagedModel _model;

    public ExchangeTests(ConversationNode node)
    {
        (_node, _model) = (node, node.Model);
        _model.Reset();
        _node.Refunds = 0;
        _node.Gate = new TaskCompletionSource();
        _node.Called = new TaskCompletionSource<TaskContext>(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    [Fact]
    public async Task A_reader_gets_the_answer_from_its_beginning_whenever_it_comes()
    {
        _model.Answer(new TextReasoningContent("Hm."), _model.Call("refund")).Answer("It is", _node.Gate.Task, " done.");
        var id = await _node.SendAsync("support@reader", "Refund.");
        string[] beginning = ["StepStarted", "thinks Hm.", "call refund", "StepFinished", "result refund 1", "StepStarted"];

        (await _node.ReadAsync(id, until: "It is")).ShouldBe([.. beginning, "It is"]);
        (await _node.ReadAsync(id, until: "It is")).ShouldBe([.. beginning, "It is"]);
        _node.Gate.SetResult();
        await _node.Tasks.WaitAsync(id);

        (await _node.ReadAsync(id)).ShouldBe([.. beginning, "It is done.", "StepFinished", "Completed"]);
    }

    [Fact]
    public async Task A_step_that_breaks_off_is_taken_back_and_earlier_ones_stay()
    {
        _model.Answer(_model.Call("refund")).Answer("Half a", _node.Gate.Task, new IOException()).Answer("Whole.");
        List<string> updates = [];

        await foreach (var update in _node.Exchanges.FollowAsync(await _node.SendAsync("support@broken", "Refund."), default))
        {
            updates.Add(ConversationNode.Describe(update));
            if (updates[^1] == "Half a") _node.Gate.SetResult();
        }

        updates.RemoveAll(update => update == "Delayed");
        updates[3..].ShouldBe(["result refund 1", "StepStarted", "Half a", "StepRetracted", "StepStarted", "Whole.", "StepFinished", "Completed"]);
        (await AnswersAsync("support@broken")).ShouldBe(["Completed: assistant: call refund | tool: refund 1 | assistant: Whole."]);
    }

    [Fact]
    public async Task A_stopped_turn_stays_with_what_its_tools_did()
    {
        _model.Answer(_model.Call("refund")).Answer("It is", StagedModel.Never).Answer("Yes.").Answer("Bye.");
        var id = await _node.SendAsync("support@stopped", "Refund.");
        await _node.ReadAsync(id, until: "It is");

        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = id });
        await Wait.UntilAsync(() => AnswersAsync("support@stopped"), all => all is ["Stopped: assistant: call refund | tool: refund 1 | assistant: It is"]);
        await _node.SayAsync("support@stopped", "Done?");
        await _node.SayAsync("support@stopped", "Thanks.");

        _model.LastRequest.ShouldBe(
        [
            "user: Refund.", "assistant: call refund", "tool: refund 1", "assistant: It is\n\n[This answer was stopped.]",
            "user: Done?", "assistant: Yes.", "user: Thanks.",
        ]);
    }

    [Theory]
    [InlineData("support")]
    [InlineData("front")]
    public async Task A_stopped_turn_keeps_its_text_although_its_calls_are_undone(string agent)
    {
        _model.Answer(_model.Call("book")).Answer("It is", StagedModel.Never);
        var id = await _node.SendAsync($"{agent}@undone", "Book.");
        await _node.ReadAsync(id, until: "It is");

        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = id });
        await _node.Tasks.WaitAsync(id);

        await Wait.UntilAsync(() => AnswersAsync($"{agent}@undone"), all => all is [var answer] && answer.Contains("assistant: It is"));
    }

    [Fact]
    public async Task A_message_right_after_a_stop_sees_the_unfinished_text()
    {
        _model.Answer("Go to", StagedModel.Never).Answer("Berlin.");
        var id = await _node.SendAsync("support@quick", "Where?");
        await _node.ReadAsync(id, until: "Go to");

        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = id });
        await _node.SayAsync("support@quick", "Go on.");

        _model.LastRequest.ShouldBe(["user: Where?", "assistant: Go to\n\n[This answer was stopped.]", "user: Go on."]);
        (await AnswersAsync("support@quick")).ShouldBe(["Stopped: assistant: Go to", "Completed: assistant: Berlin."]);
    }

    [Theory]
    [InlineData("team")]
    [InlineData("front")]
    public async Task A_member_gets_its_stopped_answer_as_its_own(string team)
    {
        _model.Answer("Go to", StagedModel.Never).Answer("Berlin.").Answer("Bye.");
        var id = await _node.SendAsync($"{team}@own", "Where?");
        await _node.ReadAsync(id, until: "Go to");

        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = id });
        await _node.SayAsync($"{team}@own", "Go on.");
        await _node.SayAsync($"{team}@own", "Thanks.");

        _model.LastRequest.ShouldBe(
            ["user: Where?", "assistant: Go to\n\n[This answer was stopped.]", "user: Go on.", "assistant: Berlin.", "user: Thanks."]);
    }

    [Theory]
    [InlineData(false, "It had no effect.")]
    [InlineData(true, "It may or may not have taken effect.")]
    public async Task A_stopped_call_is_uncertain_only_after_its_approval(bool isApproved, string result)
    {
        var conversation = $"support@approved-{isApproved}";
        _model.Answer(_model.Call("approved-wait")).Answer("No.");
        var id = await _node.SendAsync(conversation, "Go.");
        await _node.ReadAsync(id, until: "paused");
        if (isApproved)
        {
            await _node.Inbox.AnswerAsync((await _node.Inbox.GetAsync(id)).Single().Id, "yes");
            await _node.Called.Task.WaitAsync(TimeSpan.FromMinutes(1));
        }

        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = id });
        await _node.SayAsync(conversation, "Done?");
        _node.Gate.SetResult();

        _model.LastRequest.ElementAt(2).ShouldEndWith(result);
    }

    [Fact]
    public async Task A_call_that_is_running_at_the_stop_gets_a_result_in_any_case()
    {
        _model.Answer(_model.Call("wait"), _model.Call("refund")).Answer("Perhaps.");
        var id = await _node.SendAsync("support@running", "Go.");
        await _node.ReadAsync(id, until: "StepFinished");
        await _node.Called.Task.WaitAsync(TimeSpan.FromMinutes(1));

        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = id });
        await _node.SayAsync("support@running", "Done?");
        _node.Gate.SetResult();

        _model.LastRequest.ElementAt(2).ShouldMatch("may or may not have taken effect.*It had no effect");
        await Wait.UntilAsync(() => AnswersAsync("support@running"), all => all[0].EndsWith("tool: waited"));
        _node.Refunds.ShouldBe(0);
    }

    [Fact]
    public async Task A_call_that_ends_just_before_its_attempt_learns_of_the_stop_gets_its_result_too()
    {
        _model.Answer(_model.Call("wait"));
        var id = await _node.SendAsync("support@ending", "Go.");
        var caller = await _node.Called.Task.WaitAsync(TimeSpan.FromMinutes(1));
        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = id });

        // The function returns, but its step cannot pass the result on until the cancellation has arrived.
        lock (caller.TaskHistory.Lock)
        {
            _ = Task.Run(_node.Gate.SetResult);
            SpinWait.SpinUntil(() => caller.CancellationToken.IsCancellationRequested, TimeSpan.FromMinutes(1));
        }

        await Wait.UntilAsync(() => AnswersAsync("support@ending"), all => all[0].EndsWith("tool: waited"));
    }

    [Fact]
    public async Task A_call_whose_sub_task_is_stopped_with_the_answer_has_not_failed()
    {
        var (id, caller) = await EscalateAsync("support@escalated");

        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = id });
        await Wait.UntilAsync(() => caller.HasEnded, hasEnded => hasEnded);
        await _node.SayAsync("support@escalated", "Done?");

        _model.LastRequest.ElementAt(4).ShouldEndWith("It may or may not have taken effect.");
    }

    [Theory]
    [InlineData("history")]
    [InlineData("method")]
    public async Task A_call_that_is_open_when_its_attempt_fails_gets_its_result_in_the_next_one(string failing)
    {
        var conversation = $"support@failing-{failing}";
        var (id, caller) = await EscalateAsync(conversation);

        lock (caller.TaskHistory.Lock)
        {
            if (failing == "history") caller.TaskHistory.End.Break(new IOException());
            else caller.TaskHistory.End.Fail(new IOException(), isFinal: false);
        }

        await Wait.UntilAsync(() => caller.HasEnded, hasEnded => hasEnded);
        await _node.Inbox.AnswerAsync((await _node.Inbox.GetAsync(id)).Single().Id, "yes");
        await _node.Tasks.WaitAsync(id);

        (await AnswersAsync(conversation)).Single().ShouldEndWith("call escalate | tool: granted | assistant: Done.");
    }

    [Fact]
    public async Task A_failed_message_is_shown_to_the_model_only_if_its_answer_had_begun()
    {
        var refusal = new PermanentTaskException("model-refused", "No.");
        _model.Answer(refusal).Answer(_model.Call("refund")).Answer(refusal).Answer("Hello.");

        await _node.SayAsync("support@failing", "Forbidden.");
        await _node.SayAsync("support@failing", "Refund.");
        await _node.SayAsync("support@failing", "Hello?");

        _model.LastRequest.ShouldBe(["user: Refund.", "assistant: call refund", "tool: refund 1", "assistant: [This answer has failed.]", "user: Hello?"]);
        (await _node.Transcripts.GetAsync("support@failing")).Select(one => one.State).ShouldBe([ExchangeState.Failed, ExchangeState.Failed, ExchangeState.Completed]);
    }

    [Theory]
    [InlineData("large-refund", "refund 1")]
    [InlineData("escalate", "granted")]
    public async Task An_open_approval_blocks_no_further_message(string tool, string result)
    {
        var conversation = $"support@{tool}";
        _model.Answer(_model.Call(tool, "May I?")).Answer("Not yet.").Answer("Approved.").Answer("Bye.");
        var id = await _node.SendAsync(conversation, "Refund.");
        (await _node.ReadAsync(id, until: "paused"))[^1].ShouldBe($"paused at {tool} with 1 questions");

        await _node.SayAsync(conversation, "Done?");
        _model.LastRequest.ElementAt(2).ShouldContain("still waits");
        (await _node.Services.GetRequiredService<ConversationClient>().FindAsync("support")).ShouldContain(found => found.Id == conversation);
        await _node.RestartAsync();
        (await _node.Transcripts.GetAsync(conversation))[0].State.ShouldBe(ExchangeState.Paused);
        await _node.Inbox.AnswerAsync((await _node.Inbox.GetAsync(id)).Single().Id, "yes");
        (await _node.ReadAsync(id)).ShouldNotContain(update => update.StartsWith("paused"));
        await _node.SayAsync(conversation, "Thanks.");

        _model.LastRequest.ShouldBe(
            ["user: Done?", "assistant: Not yet.", "user: Refund.", $"assistant: call {tool}", $"tool: {result}", "assistant: Approved.", "user: Thanks."]);
    }

    [Fact]
    public async Task A_tool_that_waits_for_a_signal_blocks_no_further_message()
    {
        _model.Answer(_model.Call("ship", "17")).Answer("Not yet.").Answer("It has left.");
        var id = await _node.SendAsync("support@order", "Tell me when it ships.");
        (await _node.ReadAsync(id, until: "paused"))[^1].ShouldBe("paused at ship with 0 questions");

        (await _node.SayAsync("support@order", "Now?")).State.ShouldBe(TaskState.Completed);
        await _node.Services.GetRequiredService<SignalClient>().SendAsync("shipped", "17", "by rail");
        await _node.Tasks.WaitAsync(id);

        (await AnswersAsync("support@order"))[0].ShouldBe("Completed: assistant: call ship | tool: 17 by rail | assistant: It has left.");
    }

    [Fact]
    public async Task A_message_waits_for_the_running_answer_and_is_in_the_transcript_meanwhile()
    {
        _model.Answer("One", _node.Gate.Task).Answer("Two");
        await _node.ReadAsync(await _node.SendAsync("support@queue", "First."), until: "One");

        var second = await _node.SendAsync("support@queue", "Second.");
        (await AnswersAsync("support@queue")).ShouldBe(["Running: ", "Running: "]);
        _node.Gate.SetResult();
        await _node.Tasks.WaitAsync(second);

        _model.LastRequest.ShouldBe(["user: First.", "assistant: One", "user: Second."]);
    }

    [Fact]
    public async Task A_message_replaces_the_running_answer_through_any_door()
    {
        _model.Answer("Berlin is", StagedModel.Never).Answer("Paris it is.");
        var first = await _node.SendAsync("replacing@trip", "To Berlin.");
        await _node.ReadAsync(first, until: "Berlin is");

        (await _node.Tasks.CallAsync<string>("replacing", "No, Paris.", new() { Agent = "replacing@trip" })).ShouldBe("Paris it is.");

        (await _node.ReadAsync(first))[^1].ShouldBe("Stopped");
        _model.LastRequest.Where(message => message.StartsWith("user")).ShouldBe(["user: To Berlin.", "user: No, Paris."]);
    }

    [Fact]
    public async Task A_call_that_waits_keeps_its_question_when_an_update_rewords_it()
    {
        _model.Answer(_model.Call("lend", "drill")).Answer("Enjoy.");
        var id = await _node.SendAsync("support@reworded", "A drill, please.");
        await Wait.UntilAsync(() => _node.Tasks.GetAsync(id), task => task.AsleepSince > 0);

        _node.Verb = "Rent";
        await _node.Inbox.AnswerAsync((await _node.Inbox.GetAsync(id)).Single().Id, "yes");

        (await _node.ReadAsync(id))[^1].ShouldBe("Completed");
    }

    [Fact]
    public async Task A_message_does_not_replace_an_answer_that_waits_for_approval()
    {
        _model.Answer(_model.Call("large-refund")).Answer("Not yet.").Answer("Approved.");
        var first = await _node.SendAsync("replacing@patient", "Refund.");
        await _node.ReadAsync(first, until: "paused");

        await _node.SayAsync("replacing@patient", "Done?");
        await _node.Inbox.AnswerAsync((await _node.Inbox.GetAsync(first)).Single().Id, "yes");

        (await _node.Tasks.WaitAsync(first)).State.ShouldBe(TaskState.Completed);
        _node.Refunds.ShouldBe(1);
    }

    [Fact]
    public async Task A_message_steers_the_running_answer_once_also_if_that_is_retried()
    {
        _model.Answer(_model.Call("wait")).Answer(_model.Call("refund")).Answer(new IOException()).Answer("Both done.").Answer("Bye.");
        var first = await _node.SendAsync("steered@more", "Check it.");
        await _node.ReadAsync(first, until: "StepFinished");

        var second = await _node.SendAsync("steered@more", "And refund it.");
        _node.Gate.SetResult();

        (await _node.Tasks.ReadAsync<string>((await _node.Tasks.WaitAsync(second)).Result)).ShouldBe("Both done.");
        (await _node.ReadAsync(second)).ShouldBe(["Completed"]);
        await _node.SayAsync("steered@more", "Thanks.");
        _model.LastRequest.ShouldBe(
        [
            "user: Check it.", "assistant: call wait", "tool: waited", "user: And refund it.", "assistant: call refund", "tool: refund 1",
            "assistant: Both done.", "user: Thanks.",
        ]);
    }

    [Fact]
    public async Task A_message_that_comes_too_late_to_steer_has_its_own_turn()
    {
        _model.Answer("One", _node.Gate.Task).Answer("Two");
        await _node.ReadAsync(await _node.SendAsync("steered@late", "First."), until: "One");

        var second = await _node.SendAsync("steered@late", "Second.");
        _node.Gate.SetResult();
        await _node.Tasks.WaitAsync(second);

        (await AnswersAsync("steered@late")).ShouldBe(["Completed: assistant: One", "Completed: assistant: Two"]);
    }

    /// <summary>Begins an answer whose attempt never sleeps, and returns when its sub-task waits for a person.</summary>
    private async Task<(string Id, TaskContext Caller)> EscalateAsync(string conversation)
    {
        _model.Answer(_model.Call("wait")).Answer(_model.Call("escalate", "A refund?")).Answer("Done.");
        var id = await _node.SendAsync(conversation, "Go.");
        var caller = await _node.Called.Task.WaitAsync(TimeSpan.FromMinutes(1));
        caller.TaskHistory.KeepAwake();
        _node.Gate.SetResult();
        await _node.ReadAsync(id, until: "paused");
        return (id, caller);
    }

    private async Task<string[]> AnswersAsync(string conversation) =>
        [.. (await _node.Transcripts.GetAsync(conversation)).Select(one => $"{one.State}: {string.Join(" | ", StagedModel.Describe(one.Answer))}")];
}
