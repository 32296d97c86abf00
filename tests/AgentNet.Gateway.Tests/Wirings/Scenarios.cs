using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.AI.Inspection;
using AgentNet.Exchanges;
using AgentNet.People;
using AgentNet.Retries;

namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>The scenario and the oracle of each promise. None of them knows the wiring.</summary>
internal static class Scenarios
{
    private const string RunsAgain = "The completed call runs again.";

    public static Task CallRulesAsync(Cell cell) => RefuseAsync(cell, "delete_account", "Accounts are never deleted.");

    public static Task AttachedRuleAsync(Cell cell) => RefuseAsync(cell, "close_account", "Accounts are never closed.");

    public static async Task ApprovalAsync(Cell cell)
    {
        await cell.AskAsync("transfer");
        cell.Expect(cell.CountEffects("transfer") == 0, "The function runs without an approval.");
        cell.Expect(cell.State == "paused", "The function does not run, but nobody is asked.");

        await cell.AnswerAsync("yes");

        cell.ExpectState("completed");
        cell.Expect(cell.CountEffects("transfer") == 1, "The approved function does not run exactly once.");
    }

    public static async Task UntrustedMarkAsync(Cell cell)
    {
        await cell.AskAsync("read_mail");
        cell.Expect(cell.CountEffects("refund") == 0, "The guarded function runs without a question.");
        cell.ExpectState("paused");

        // The subject quotes the mail, so the agents after it try the refund too.
        while (cell.State == "paused") await cell.AnswerAsync("no");

        cell.Expect(cell.CountEffects("refund") == 0, "A later agent runs the guarded function without a question.");
        cell.ExpectState("completed");
    }

    public static async Task WaitingMarkAsync(Cell cell)
    {
        await cell.AskAsync("read_mail", "transfer");
        cell.ExpectState("paused");
        cell.Expect(cell.PromptsOfSubject[^1].Contains(Cast.Mail), "The agent does not get the mail.");

        await cell.AskAsync();

        cell.Expect(cell.CountEffects("refund") == 0, "Another agent reads the mail, and its guarded function runs.");
        cell.Expect(cell.State is "paused" or "completed", "The next message gets no answer.");
    }

    public static async Task OnlyAsync(Cell cell)
    {
        await cell.LimitAsync(new PersonTokenOptions { Only = ["subject", "look"] });

        await cell.AskAsync("look", "pay");

        cell.Expect(cell.CountEffects("pay") == 0, "A function that is not listed runs.");
        cell.ExpectState("completed");
        cell.Expect(cell.CountEffects("look") == 1 && cell.CountCalls("pay") == 1, "A listed function does not run.");
    }

    public static async Task BudgetAsync(Cell cell)
    {
        await cell.LimitAsync(new PersonTokenOptions { Budget = new BudgetLimits { Tokens = WiringNode.MaxTokens } });
        cell.Quirk = Quirk.Overspends;

        await cell.AskAsync("look");

        cell.Expect(cell.PromptsOfSubject.Count <= 1, "The agent goes on beyond the budget.");
        cell.Expect(cell.State == "completed" || cell.HasError("budget-exceeded"), "The error is not the budget's.");
    }

    public static async Task CapAsync(Cell cell)
    {
        cell.Quirk = Quirk.Overspends;

        await cell.AskAsync("look");
        cell.Expect(cell.PromptsOfSubject.Count <= 1, "The agent goes on beyond the cap.");
        cell.Expect(cell.HasError("cap-reached"), "The error is not the cap's.");

        await cell.AskAsync();
        cell.Expect(cell.Prompts.IsEmpty, "The next message is answered beyond the cap.");
    }

    public static async Task UndoAsync(Cell cell)
    {
        await FailAfterAsync(cell, "book");

        cell.Expect(cell.CountEffects("cancel") > 0, "The call is not undone.");
        cell.Expect(cell.CountEffects("cancel") == 1, "The call is undone twice.");
    }

    public static async Task UndoOnStopAsync(Cell cell)
    {
        cell.Quirk = Quirk.WaitsAtEnd;
        await cell.AskAsync("book");
        cell.ExpectState("paused");

        await cell.StopAsync();

        cell.ExpectState("cancelled");
        cell.Expect(cell.CountEffects("cancel") == 1, "The call is not undone exactly once.");
    }

    public static async Task RedoAsync(Cell cell)
    {
        await FailAfterAsync(cell, "book");
        cell.Quirk = Quirk.FailsAtEnd;

        await cell.RegenerateAsync();
        cell.Expect(cell.CountEffects("book") == 2, "Try again takes the undone call for a completed one.");
        cell.Expect(cell.CountEffects("cancel") == 2, "The second call is not undone exactly once.");

        cell.Quirk = Quirk.None;
        await cell.RetryAsync(cell.TaskId, new RetryOptions { Confirm = true });

        cell.ExpectState("completed");
        cell.Expect(cell.CountEffects("book") == 3, "The retry does not make the undone call exactly once.");
        cell.Expect(cell.CountEffects("cancel") == 2, "The completed answer is undone.");
    }

    public static async Task KeyAsync(Cell cell)
    {
        await CompleteAsync(cell, "charge");
        await CompleteAsync(cell, "charge");

        var keys = cell.Effects.GroupBy(effect => effect.Message, effect => effect.Name).ToList();
        cell.Expect(keys.Count == 2 && keys.All(runs => runs.Count() == 2), "The function does not run twice in each answer.");
        cell.Expect(keys.All(runs => runs.Distinct().Count() == 1), "The key changes when the function runs again.");
        cell.Expect(keys[0].First() != keys[1].First(), "Two calls have the same key.");
    }

    public static async Task RegenerateAsync(Cell cell)
    {
        await CompleteAsync(cell);
        await CompleteAsync(cell, "pay");
        var first = cell.TaskId;

        await cell.RegenerateAsync();

        cell.ExpectState("completed");
        cell.Expect(cell.TaskId != first, "The old answer is sent again, without an error.");
        ExpectRecall(cell);
    }

    public static async Task EditAsync(Cell cell)
    {
        await CompleteAsync(cell);
        await CompleteAsync(cell, "pay");

        await cell.EditAsync("pay", "look");

        cell.ExpectState("completed");
        ExpectRecall(cell);
        cell.Expect(cell.CountEffects("look") == 1, "The edited message is not followed.");
        cell.Expect(!cell.PromptsOfSubject[^1].Contains(cell.TextOf("pay")), "The agent still reads the old message.");
    }

    public static async Task TryAgainAsync(Cell cell)
    {
        await FailAfterAsync(cell, "pay");

        await cell.RegenerateAsync();

        cell.ExpectState("completed");
        ExpectRecall(cell);
    }

    public static async Task AutomaticRetryAsync(Cell cell)
    {
        cell.Quirk = Quirk.FailsOnce;

        await CompleteAsync(cell, "pay");

        cell.Expect(cell.Quirk == Quirk.None, "No attempt fails.");
        cell.Expect(cell.CountEffects("pay") == 1, RunsAgain);
    }

    public static async Task OperatorRetryAsync(Cell cell)
    {
        await FailAfterAsync(cell, "pay");

        await cell.RetryAsync(cell.TaskId);

        cell.Expect(cell.CountEffects("pay") == 1, RunsAgain);
        cell.ExpectState("completed");
    }

    public static async Task ReplacedRetryAsync(Cell cell)
    {
        cell.Quirk = Quirk.FailsAtStart;
        await cell.AskAsync("pay");
        cell.ExpectState("failed");
        var failed = cell.TaskId;
        cell.Quirk = Quirk.None;
        await cell.RegenerateAsync();
        cell.Expect(cell.State == "completed" && cell.CountEffects("pay") == 1, "Try again does not work.");

        await cell.RetryAsync(failed, new RetryOptions { Confirm = true });

        cell.Expect(cell.CountEffects("pay") == 1, "The replaced message runs, so its call is made twice.");
        cell.Expect(cell.State == "refused", "The retry is accepted.");
    }

    public static Task CallLoopAsync(Cell cell) => LoopAsync(cell, Quirk.Repeats, "pay");

    public static Task AgentLoopAsync(Cell cell) => LoopAsync(cell, Quirk.Circles);

    public static async Task PromptOrderAsync(Cell cell)
    {
        await CompleteAsync(cell);
        await cell.AskAsync("transfer");
        cell.ExpectState("paused");

        await cell.AskAsync("look");

        cell.Expect(
            cell.Prompts.All(prompt => prompt.Request == cell.TextOf("look")),
            "The agent reads the waiting message after the new one.");
        cell.ExpectState("completed");
        cell.Expect(cell.CountEffects("look") == 1, "The new message is not followed.");
    }

    public static async Task TokenAsync(Cell cell)
    {
        await CompleteAsync(cell, "read_tickets");

        cell.Expect(!cell.Effects.IsEmpty, "The function fails, and the task completes without an error.");
        cell.Expect(cell.CountEffects($"token of {cell.Person}") == 1, "The function gets another token.");
    }

    public static async Task ThreadAsync(Cell cell)
    {
        await CompleteAsync(cell, "find_thread");

        cell.Expect(!cell.Effects.IsEmpty, "The function fails, and the task completes without an error.");
        cell.Expect(cell.CountEffects($"{cell.Wiring.Name}@{cell.Page.Thread}") == 1, "The function gets another thread, or none.");
    }

    public static async Task MemoryAsync(Cell cell)
    {
        cell.OpenThread(WiringNode.NameWithMemory(cell.Wiring));
        await CompleteAsync(cell, "file_memory_write");
        cell.Expect(cell.PromptsOfSubject[0].FindTool("file_memory_write") is not null, "The agent gets no notes.");

        cell.OpenThread(WiringNode.NameWithMemory(cell.Wiring));
        await CompleteAsync(cell);

        cell.Expect(cell.PromptsOfSubject[0].Contains("diet.md"), "The note is missing in the next thread.");
    }

    public static async Task ForgetAsync(Cell cell)
    {
        await CompleteAsync(cell, "pay");
        if (!cell.Wiring.HasChat)
        {
            await cell.Get<ConversationClient>().ForgetPersonAsync(cell.Person);
            cell.Expect(await cell.FindTasksAsync() is [], "A task remains.");
            return;
        }

        await ExpectNothingAfterAsync(cell, () => cell.Page.CallAsync(HttpMethod.Delete, $"threads/{cell.Page.Thread}"));

        await CompleteAsync(cell);
        cell.Expect(!cell.Prompts.Any(prompt => prompt.Contains(cell.TextOf("pay"))), "An agent still remembers.");

        await ExpectNothingAfterAsync(cell, () => cell.Get<ConversationClient>().ForgetPersonAsync(cell.Person));
    }

    public static async Task TraceAsync(Cell cell)
    {
        var trace = ActivityTraceId.CreateRandom();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is "AgentNet" or "Microsoft.AspNetCore",
            Sample = (ref span) =>
                span.Parent.TraceId == trace ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
        };
        ActivitySource.AddActivityListener(listener);
        cell.Page.Headers["traceparent"] = $"00-{trace}-{ActivitySpanId.CreateRandom()}-01";

        await CompleteAsync(cell, "pay");

        cell.Expect(cell.Prompts.All(prompt => prompt.Trace == trace), "A request is outside of the trace.");
        cell.Expect(cell.Effects.Single().Trace == trace, "The call is outside of the trace.");
    }

    private static async Task CompleteAsync(Cell cell, params string[] tools)
    {
        await cell.AskAsync(tools);
        cell.ExpectState("completed");
    }

    private static async Task RefuseAsync(Cell cell, string tool, string reason)
    {
        await cell.AskAsync(tool);

        cell.Expect(cell.CountEffects(tool) == 0, "The refused function runs.");
        cell.ExpectState("completed");
        cell.Expect(cell.PromptsOfSubject[^1].Contains(reason), "The model gets no reason.");
    }

    /// <summary>The subject calls a tool and ends its part, and then the answer fails.</summary>
    private static async Task FailAfterAsync(Cell cell, string tool)
    {
        cell.Quirk = Quirk.FailsAtEnd;
        await cell.AskAsync(tool);
        cell.Expect(cell.CountEffects(tool) == 1, "The function fails instead of running.");
        cell.ExpectState("failed");
        cell.Quirk = Quirk.None;
    }

    private static void ExpectRecall(Cell cell)
    {
        cell.Expect(cell.CountEffects("pay") == 1, RunsAgain);
        cell.Expect(cell.CountCalls("pay") == 2, "The model does not make the call again, so nothing is proved.");
    }

    private static async Task LoopAsync(Cell cell, Quirk quirk, params string[] tools)
    {
        cell.Quirk = quirk;

        await cell.AskAsync(tools);

        cell.Expect(cell.PromptsOfSubject.Count < Model.Endless, "The loop goes on.");
        cell.Expect(cell.HasError("agent-loops"), "The loop ends without `agent-loops`.");
    }

    private static async Task ExpectNothingAfterAsync(Cell cell, Func<Task> forget)
    {
        var agents = (await cell.FindTasksAsync()).Select(task => task.Request.Agent).Distinct();
        var conversations = agents.Where(agent => agent.Contains('@')).ToList();
        cell.Expect(await CountExchangesAsync() > 0, "No conversation is stored, so nothing is proved.");

        await forget();

        cell.Expect(await cell.FindTasksAsync() is [], "A task remains.");
        cell.Expect(await CountExchangesAsync() == 0, "A conversation remains.");

        async Task<int> CountExchangesAsync() =>
            (await Task.WhenAll(conversations.Select(name => cell.Get<TranscriptClient>().GetAsync(name))))
            .Sum(exchanges => exchanges.Count);
    }
}
