using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;

namespace AgentNet.Workers.Operations;

/// <summary>Applies the rules of this node to the call of a worker. The verdict is in the history, so every node finds the same one.</summary>
internal sealed class WorkerRuleCheck(WorkerHistory history, WorkerClient workers, OperationBegun begun)
{
    /// <summary>When a person has refused the call, or 0.</summary>
    public long DeniedAt { get; private set; }

    private TaskHistories Services => history.Services;

    /// <summary>Returns the id of the latest question before a call, or null if no rule has asked one.</summary>
    public async Task<string?> FindQuestionIdAsync(CancellationToken cancellationToken)
    {
        if (await history.UpdateAsync(workers, change => change.Stored.FindVerdict(begun.Slot), cancellationToken) is not { Asks: true } verdict) return null;

        // Only the ids of the questions are needed, which do not depend on the input.
        var round = new ApprovalRound(verdict, history.Request, TaskIds.OfCall(history.TaskId, begun.Slot, 1), JsonElement.Parse("null"))
        {
            JudgeAgain = (recheck, _, _) => history.UpdateAsync(workers, change => change.Stored.FindVerdict(recheck.Key), cancellationToken),
        };
        string? latest = null;
        while (round.IsOpen)
        {
            var id = round.CreateQuestion(Services.Clock.GetUtcNow()).Id;
            if (await Services.FindAsync(id, cancellationToken) is not { } question) return latest ?? id;
            if (question.EndedAt == 0) return id;

            latest = id;
            await round.NoteEndAsync(question.ToEnded(), Services.Payloads, cancellationToken);
        }

        return latest;
    }

    /// <summary>Returns the id of the question for which the sub-task must wait, or null. An approved one gets the input that the person has seen.</summary>
    /// <exception cref="AgentNetException">A rule or a person has refused the call.</exception>
    public async Task<string?> CheckAsync(TaskRequest subTask, CancellationToken cancellationToken)
    {
        var judge = Services.Provider.GetRequiredService<CallJudge>();
        if (subTask.Capability == Question.Capability) return null;
        if (!judge.HasRulesFor(history.Work.AgentId) && await history.UpdateAsync(workers, change => change.Stored.VerdictCount, cancellationToken) == 0)
            return null;

        var input = StoredVerdict.ReadInput(await Services.Payloads.ReadAsync(subTask.Input, cancellationToken));
        var verdict = await JudgeAsync(judge, input, recheck: null, cancellationToken);
        if (verdict?.Refusal is { } refusal) throw new AgentNetException(Problem.NotAllowed, refusal);
        if (verdict is not { Asks: true }) return null;

        var asked = verdict.RestoreInput(input);
        var round = new ApprovalRound(verdict, history.Request, subTask.Id, asked)
        {
            JudgeAgain = history.AsksRulesAgain ? (recheck, _, approved) => JudgeAsync(judge, approved, recheck, cancellationToken) : null,
        };
        while (round.IsOpen)
        {
            var request = round.CreateQuestion(Services.Clock.GetUtcNow());
            var question = await Services.FindAsync(request.Id, cancellationToken);
            if (question is null) await AskAsync(request, cancellationToken);
            if (question is not { EndedAt: > 0 }) return request.Id;

            await round.NoteEndAsync(question.ToEnded(), Services.Payloads, cancellationToken);
            if (round.Denial is not { } denial) continue;

            DeniedAt = question.EndedAt;
            await history.UpdateAsync(
                workers, change => change.Stored.FindVerdict(verdict.WithdrawalKey) ?? Add(change, verdict.ToWithdrawal()), cancellationToken);
            throw new AgentNetException(Problem.NotAllowed, denial);
        }

        if (!JsonElement.DeepEquals(asked, input)) subTask.Input = Payload.FromObject(asked);
        return null;
    }

    private static StoredVerdict Add(HistoryChange change, params StoredVerdict[] verdicts)
    {
        foreach (var verdict in verdicts) change.Begin(verdict.ToEntry());
        return verdicts[0];
    }

    private async Task AskAsync(TaskRequest question, CancellationToken cancellationToken)
    {
        try
        {
            await Services.Tasks.SubmitAsync(question, cancellationToken);
        }
        catch (AgentNetException refused) when (refused.Code == "duplicate-id")
        {
            // Another request was faster, with an earlier deadline.
        }
    }

    private async Task<StoredVerdict?> JudgeAsync(CallJudge judge, JsonElement input, Recheck? recheck, CancellationToken cancellationToken)
    {
        var key = recheck?.Key ?? begun.Slot;
        await history.Judging.WaitAsync(cancellationToken);
        try
        {
            while (true)
            {
                var (known, earlier, count) = await history.UpdateAsync(
                    workers,
                    change => (change.Stored.FindVerdict(key), change.Stored.ListPassedCalls(key), change.Stored.VerdictCount),
                    cancellationToken);
                if (known is not null && known.HoldsFor(history.Request, input)) return known;
                if (!judge.HasRulesFor(history.Work.AgentId)) return null;

                // Only the coordinator knows what the sub-tasks of a worker have read.
                var task = await Services.Tasks.GetAsync(history.TaskId, cancellationToken);
                var call = new PendingCall(history.Request, history.Work.AgentId, begun.Name, input)
                {
                    EarlierVerdicts = recheck?.SelectEarlier(earlier) ?? earlier,
                    Approved = recheck?.Met ?? [],
                    Untrusted = [.. task.Untrusted?.Names ?? []],
                    CancellationToken = cancellationToken,
                };
                var verdict = await judge.JudgeAsync(key, call);
                var entries = recheck is null ? [verdict] : Recheck.ToEntries(verdict);

                // Another node may have judged a call meanwhile, which the rules must see.
                if (await history.UpdateAsync(workers, change => change.Stored.VerdictCount == count ? Add(change, entries) : null, cancellationToken) is null)
                    continue;

                if (verdict.Refusal is not null)
                {
                    var step = TaskStep.OfRefusal(begun.Name, Services.Clock.GetUtcNow().ToUnixTimeMilliseconds());
                    await Services.Tasks.RecordAsync(history.Work.Attempt, step, cancellationToken);
                }

                return verdict;
            }
        }
        finally
        {
            history.Judging.Release();
        }
    }
}
