using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Durable.Operations;

/// <summary>The rules over a call. Its approval is a part of this operation, so the history has the same operations with and without rules.</summary>
internal sealed partial class CallOperation
{
    /// <summary>Returns the stored verdict, or null if no rule applies.</summary>
    public delegate Task<StoredVerdict?> Judge(string key, JsonElement input);

    public Judge? Rules { get; init; }

    /// <inheritdoc cref="ApprovalRound.JudgeAgain"/>
    public ApprovalRound.Judge? RulesAfterYes { get; init; }

    /// <summary>What the rules see, if that is not the input of the request.</summary>
    public JsonElement? Arguments { get; init; }

    /// <summary>Returns true when the sub-task may be submitted, and false if the attempt has ended before.</summary>
    /// <exception cref="AgentNetException">A rule or a person has refused the call.</exception>
    private async Task<bool> PassRulesAsync(Judge judge)
    {
        // The sub-task may be older than the rules.
        var token = History.CancellationToken;
        if (History.MayHaveRunBefore && await Services.FindAsync(_request.Id, token) is not null) return true;

        var input = Arguments ?? StoredVerdict.ReadInput(await Services.Payloads.ReadAsync(_request.Input, token));
        var verdict = await judge(Slot, input);
        if (verdict?.Refusal is { } refusal) throw new AgentNetException(Problem.NotAllowed, refusal);
        if (verdict is { Asks: true })
        {
            if (Arguments is null && verdict.RestoreInput(input) is var asked && !JsonElement.DeepEquals(asked, input))
                _request.Input = Payload.FromObject(input = asked);

            var round = new ApprovalRound(verdict, History.Run.Task, _request.Id, input) { JudgeAgain = RulesAfterYes };
            while (round.IsOpen)
                await round.NoteEndAsync(await AskAsync(round.CreateQuestion(Services.Clock.GetUtcNow())), Services.Payloads, token);

            if (round.Denial is { } denial)
            {
                History.WithdrawVerdict(verdict);
                throw new AgentNetException(Problem.NotAllowed, denial);
            }
        }

        lock (History.Lock) return History.End.IsRunning && !Scope.IsWithdrawn;
    }

    private async Task<TaskEnded> AskAsync(TaskRequest question)
    {
        var token = History.CancellationToken;
        var existing = History.MayHaveRunBefore ? await Services.FindAsync(question.Id, token) : null;
        if (existing is null) await Retry.WhileUnavailableAsync(() => Services.Tasks.SubmitAsync(question, token), Scope.Stop);

        SubTaskId = Tenant.Current.Enter(question.Id);
        var ended = existing is { EndedAt: > 0 } ? existing.ToEnded() : await WaitAsync(SubTaskId, existing, isQuestion: true);

        // From here on, the end of the question would no longer wake the task.
        lock (History.Lock) _canSleep = false;
        if (ended.ParentWaits || existing is { ParentWaits: true }) await History.WaitForPlaceAsync(this);
        return MeansOwnEnd(ended.Problem) ? throw new AgentNetException(ended.Problem) : ended;
    }
}
