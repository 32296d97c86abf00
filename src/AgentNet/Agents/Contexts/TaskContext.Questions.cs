using AgentNet.People;

namespace AgentNet;

/// <summary>Questions to people.</summary>
public sealed partial class TaskContext
{
    /// <summary>
    /// Asks a person, see `agentnet inbox`, and waits for the answer without a limit, also over restarts. The time does not count for the timeout of the
    /// task.
    /// </summary>
    /// <param name="choices">The possible answers; without any, the person can write anything.</param>
    /// <exception cref="TaskSleepsException">The task sleeps, since AgentNet:Tasks:SleepOnQuestions is set.</exception>
    public Task<Answer> AskPersonAsync(string question, params string[] choices) =>
        CallAsync<Answer>(Question.Capability, new Question(question, choices.Length == 0 ? null : choices));

    /// <summary>Asks a person for approval, as <see cref="AskPersonAsync(string, string[])"/> does.</summary>
    public async Task<bool> ApproveAsync(string what) => (await AskPersonAsync(what, Question.Yes, Question.No)).Text == Question.Yes;

    /// <summary>Asks the person of the task or the staff with a role, and waits for the answer. Clients with keys can answer too.</summary>
    /// <param name="choices">The possible answers; without any, the person can write anything.</param>
    /// <exception cref="TaskSleepsException">The task sleeps, since AgentNet:Tasks:SleepOnQuestions is set.</exception>
    public Task<Answer> AskPersonAsync(Addressee to, string question, params string[] choices)
    {
        ArgumentNullException.ThrowIfNull(to);
        var addressee = to == Addressee.Person && Person is null ? "" : to.ToString();
        return RunCallAsync<Answer>(Question.Capability, new Question(question, choices.Length == 0 ? null : choices), null, null, addressee: addressee);
    }

    /// <summary>Asks the person of the task or the staff with a role for approval.</summary>
    public async Task<bool> ApproveAsync(Addressee to, string what) => (await AskPersonAsync(to, what, Question.Yes, Question.No)).Text == Question.Yes;
}
