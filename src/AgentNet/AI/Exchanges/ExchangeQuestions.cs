using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;

namespace AgentNet.AI.Exchanges;

/// <summary>Finds the open questions of an exchange that the caller may answer, and the call that waits for each.</summary>
internal sealed class ExchangeQuestions(InboxClient inbox, TaskClient tasks, TranscriptStore store, IQuestionSteps steps)
{
    /// <returns>A question has no call if the chat does not show its call, or if several calls may have asked it.</returns>
    public async Task<IReadOnlyList<(OpenQuestion Question, string? CallId)>> FindAsync(
        string taskId, ExchangeCalls shown, CancellationToken cancellationToken, bool withHidden = false)
    {
        var questions = await inbox.GetAsync(taskId, cancellationToken);
        if (questions.Count == 0) return [];

        // While a team sleeps, its keyed members go on, and may ask about a call that it does not show yet.
        var calls = shown.HasMembers ? await Retry.WhileUnavailableAsync(() => ReadCallsAsync(taskId, cancellationToken), cancellationToken) : shown;
        var running = calls.All.Where(calls.IsRunning).ToList();
        if (!calls.HasNotes && running.Count < 2) return [.. questions.Select(question => (question, IdOf(calls.Current)))];

        var storedId = await tasks.ResolveAsync(taskId, cancellationToken);
        var around = await Retry.WhileUnavailableAsync(
            () => steps.FindAsync(storedId, questions.Select(question => question.Id), cancellationToken), cancellationToken);
        return [.. questions.Select(question => (question, IdOf(FindCall(around[question.Id]))))];

        string? IdOf(ExchangeCall? call) => call is not null && (withHidden || shown.Find(call.Key) is { Entry: not null }) ? call.Content.CallId : null;

        // Only a note has the name of a step. A step without one is that of the call that needs no note.
        ExchangeCall? FindCall(IEnumerable<string> names) => running.Find(call => names.Contains(call.Step))
            ?? (running.FindAll(call => call.Step is null || (!names.Any() && questions.Count == 1)) is [var only] ? only : null);
    }

    /// <summary>Whether the task of an exchange or one of its sub-tasks is held.</summary>
    public async Task<bool> IsHeldAsync(string taskId, CancellationToken stop) =>
        (await tasks.GetAsync(taskId, stop)).IsHeld || await tasks.FindAsync(new FindTasks { BelowIds = { taskId }, Held = true, Limit = 1 }, stop) is [_];

    private async Task<ExchangeCalls> ReadCallsAsync(string taskId, CancellationToken stop) =>
        ExchangeCalls.Of(await MemberCalls.ReadAsync(ExchangeAddress.Of(await tasks.GetAsync(taskId, stop)), hasEnded: false, store, stop));
}
