using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet;

/// <summary>What a request to a model does at a quota of its tenant or user.</summary>
public sealed partial class TaskBudget
{
    private static readonly TimeSpan ShortestDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(1);

    // A running request may itself wait for this one, if its client runs functions.
    private static readonly TimeSpan LongestWaitForOthers = TimeSpan.FromMinutes(5);

    // A postponed task notices after this time that its cap was raised, or its question answered.
    private static readonly TimeSpan CapCheckInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan AnswerCheckInterval = TimeSpan.FromMinutes(5);

    /// <summary>Returns the coordinator's answer once the caps allow the request.</summary>
    /// <exception cref="PermanentTaskException">A cap refuses the request.</exception>
    /// <exception cref="TaskPostponedException">The task must wait for the next period, or for the answer of a person.</exception>
    private async Task<BudgetReserved> PassCapsAsync(ReserveBudget request, CancellationToken cancellationToken)
    {
        for (var waited = TimeSpan.Zero; ;)
        {
            var answer = await SendWithStepsAsync(request, cancellationToken);
            if (answer.IsBusy)
            {
                if (request.CannotWait)
                    throw new TaskPostponedException(AnswerCheckInterval, "Requests that are still running have reserved the rest of a quota.");

                var delay = Clamp(waited / 4, ShortestDelay, LongestDelay) * (0.5 + Random.Shared.NextDouble());
                await Task.Delay(delay, cancellationToken);
                waited += delay;
                request = new ReserveBudget(request) { CannotWait = waited > LongestWaitForOthers };
                continue;
            }

            if (answer.Refusal is not { } refusal) return answer;
            if (answer.RetryAfter > 0)
                throw new TaskPostponedException(Clamp(TimeSpan.FromMilliseconds(answer.RetryAfter), ShortestDelay, CapCheckInterval), refusal.Message);
            if (answer.Question is null || !await IsExtendedAsync(answer, cancellationToken)) throw new PermanentTaskException(refusal.Code, refusal.Message);

            request = new ReserveBudget(request) { ApprovedQuestion = answer.Question.Id };
        }
    }

    private static TimeSpan Clamp(TimeSpan time, TimeSpan min, TimeSpan max) => time < min ? min : time > max ? max : time;

    /// <summary>Returns the answer to the question that all tasks at the same cap share, and asks it if none has.</summary>
    private async Task<bool> IsExtendedAsync(BudgetReserved answer, CancellationToken cancellationToken)
    {
        using var network = Tenant.UseTrusted("");
        var question = await Retry.WhileUnavailableAsync(FindOrAskAsync, cancellationToken);
        if (question.State >= TaskState.Completed) return await IsYesAsync(question.Result);

        var age = _context.Clock.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(question.SubmittedAt);
        var delay = Clamp(age / 4, LongestDelay, AnswerCheckInterval);
        throw new TaskPostponedException(delay, "A quota is reached, and a user was asked for more. See `agentnet inbox`.");

        async Task<TaskInfo> FindOrAskAsync()
        {
            try
            {
                return await _tasks.GetAsync(answer.Question.Id, cancellationToken);
            }
            catch (AgentNetException unknown) when (unknown.Code == "unknown-task")
            {
                var input = Payload.FromObject(new Question(answer.QuestionText, [Question.Yes, Question.No]));
                await _tasks.SubmitAsync(new TaskRequest(answer.Question) { Input = input }, cancellationToken);
                return await _tasks.GetAsync(answer.Question.Id, cancellationToken);
            }
        }
    }
}
