using System.Runtime.CompilerServices;
using System.Text;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.People;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet;

/// <summary>Questions to users.</summary>
public sealed partial class TaskContext
{
    private static readonly string[] YesOrNo = [Question.Yes, Question.No];

    /// <summary>
    /// Asks a user, see `agentnet inbox`, and waits for the answer without a limit, also over restarts. The time does not count for the timeout of the
    /// task.
    /// </summary>
    /// <param name="choices">The possible answers; without any, the user can write anything.</param>
    /// <exception cref="TaskSleepsException">The task sleeps, since AgentNet:Tasks:SleepOnQuestions is set.</exception>
    public Task<Answer> AskPersonAsync(string question, params string[] choices) => AskPersonAsync(question, choices, key: null);

    /// <summary>Asks a user. When the method runs again, a question with the same key gets the same answer.</summary>
    /// <param name="choices">The possible answers; without any, the user can write anything.</param>
    /// <param name="key">Tells this question from the others of the task. An update may then reword it.</param>
    [OverloadResolutionPriority(-1)]
    public Task<Answer> AskPersonAsync(string question, string[]? choices = null, string? key = null) =>
        AskForTextAsync(to: null, question, choices, key, answer => answer);

    /// <summary>Asks the user of the task or the staff with a role, and waits for the answer. Clients with keys can answer too.</summary>
    /// <param name="choices">The possible answers; without any, the user can write anything.</param>
    /// <exception cref="TaskSleepsException">The task sleeps, since AgentNet:Tasks:SleepOnQuestions is set.</exception>
    public Task<Answer> AskPersonAsync(Addressee to, string question, params string[] choices) => AskPersonAsync(to, question, choices, key: null);

    /// <inheritdoc cref="AskPersonAsync(string, string[], string)"/>
    [OverloadResolutionPriority(-1)]
    public Task<Answer> AskPersonAsync(Addressee to, string question, string[]? choices = null, string? key = null) =>
        AskForTextAsync(RequirePlain(to), question, choices, key, answer => answer);

    /// <summary>Asks a user for approval, as <see cref="AskPersonAsync(string, string[])"/> does.</summary>
    public Task<bool> ApproveAsync(string what) => AskForTextAsync(to: null, what, YesOrNo, key: null, IsYes);

    /// <summary>Asks a user for approval. When the method runs again, a question with the same key gets the same answer.</summary>
    /// <param name="key">Tells this question from the others of the task, such as "refund 17". An update may then reword it.</param>
    public Task<bool> ApproveAsync(string what, string key) => AskForTextAsync(to: null, what, YesOrNo, Require(key), IsYes);

    /// <summary>Asks the user of the task or the staff with a role for approval. One that has expired counts as denied.</summary>
    /// <example><code>
    /// if (await context.ApproveAsync(Addressee.Role("staff"), $"Refund {amount} EUR?"))
    ///     await context.Steps.OnceAsync("refund", () => RefundAsync());
    /// </code></example>
    public Task<bool> ApproveAsync(Addressee to, string what) => AskForYesAsync(Require(to), what, key: null);

    /// <inheritdoc cref="ApproveAsync(string, string)"/>
    public Task<bool> ApproveAsync(Addressee to, string what, string key) => AskForYesAsync(Require(to), what, Require(key));

    /// <summary>Asks a user to fill in a <typeparamref name="T"/>. The inbox shows a form, and accepts only an answer that fits the type.</summary>
    /// <param name="key">Tells this question from the others of the task. An update may then reword it.</param>
    /// <exception cref="TaskSleepsException">The task sleeps, since AgentNet:Tasks:SleepOnQuestions is set.</exception>
    public Task<Answer<T>> AskPersonAsync<T>(string question, string? key = null) => AskForValueAsync<T>(to: null, question, Timeout.InfiniteTimeSpan, key)!;

    /// <summary>Asks a user to fill in a <typeparamref name="T"/>. Without an answer in time, the question expires, and this returns null.</summary>
    /// <param name="atMost">Counts from the first time that the question is asked, also over restarts.</param>
    /// <param name="key">Tells this question from the others of the task. An update may then reword it.</param>
    /// <exception cref="TaskSleepsException">The task sleeps, since AgentNet:Tasks:SleepOnQuestions is set.</exception>
    public Task<Answer<T>?> AskPersonAsync<T>(string question, TimeSpan atMost, string? key = null) => AskForValueAsync<T>(to: null, question, atMost, key);

    /// <inheritdoc cref="AskPersonAsync{T}(string, string)"/>
    public Task<Answer<T>> AskPersonAsync<T>(Addressee to, string question, string? key = null) =>
        AskForValueAsync<T>(RequirePlain(to), question, Timeout.InfiniteTimeSpan, key)!;

    /// <inheritdoc cref="AskPersonAsync{T}(string, TimeSpan, string)"/>
    public Task<Answer<T>?> AskPersonAsync<T>(Addressee to, string question, TimeSpan atMost, string? key = null) =>
        AskForValueAsync<T>(RequirePlain(to), question, atMost, key);

    /// <summary>Asks for the approval of a call. The edit is no part of the question's identity, so an update may change what is editable.</summary>
    /// <param name="approvedBy">The people who have approved the same call.</param>
    internal Task<Answer> AskForApprovalAsync(Addressee? to, string what, ApprovalCall call, ApprovalEdit? edit, IEnumerable<string> approvedBy)
    {
        var isEditable = edit is not null && _tasks.Format.TryUse(Feature.EditedApprovals);
        return AskAsync<Answer, Answer>(to, new Question(what, YesOrNo), key: null, Configure, OrExpiredAsync);

        void Configure(TaskRequest request)
        {
            request.ApprovalCall = call.ToJson();
            if (isEditable) request.Input = new EditableQuestion(what, YesOrNo, edit).ToPayload();
            to?.ApplyTo(request, Clock.GetUtcNow(), approvedBy);
        }
    }

    /// <summary>Returns the answer to an approval, or <see cref="Answer.Expired"/>.</summary>
    internal static async Task<Answer> OrExpiredAsync(Task<Answer> answer)
    {
        try
        {
            return await answer;
        }
        catch (SubTaskException expired) when (expired.Outcome.State == TaskState.TimedOut)
        {
            return Answer.Expired;
        }
    }

    private static Addressee RequirePlain(Addressee to) => Require(to).Terms is null
        ? to
        : throw new ArgumentException("Within and WithFourEyes are for approvals. To let this question expire, use AskPersonAsync<T> with atMost.", nameof(to));

    private static bool IsYes(Answer answer) => answer.Text == Question.Yes;

    private static T Require<T>(T? argument, [CallerArgumentExpression(nameof(argument))] string name = "") =>
        argument ?? throw new ArgumentNullException(name);

    private Task<TResult> AskForTextAsync<TResult>(Addressee? to, string text, string[]? choices, string? key, Func<Answer, TResult> convert) =>
        AskAsync<Answer, TResult>(to, new Question(text, choices is [] ? null : choices), key, configure: null, async answer => convert(await answer));

    private Task<bool> AskForYesAsync(Addressee to, string what, string? key, int round = 1)
    {
        // Nothing tells which questions of a method are about the same thing.
        if (to.NeedsFourEyes) throw new ArgumentException("WithFourEyes needs a call that it guards. Use it in a call rule, or in ApprovedBy.", nameof(to));

        Action<TaskRequest>? configure = to.Terms is null ? null : request => to.ApplyTo(request, Clock.GetUtcNow(), approvedBy: []);
        return AskAsync<Answer, bool>(to, new Question(what, YesOrNo), round == 1 || key is null ? key : $"{key} passed on {round}", configure, ReadAsync);

        async Task<bool> ReadAsync(Task<Answer> given)
        {
            var answer = await OrExpiredAsync(given);
            return answer == Answer.Expired && to.Fallback is { } fallback ? await AskForYesAsync(fallback, what, key, round + 1) : IsYes(answer);
        }
    }

    /// <param name="refusal">Why the answer of the round before was not valid.</param>
    private Task<Answer<T>?> AskForValueAsync<T>(Addressee? to, string text, TimeSpan atMost, string? key, string refusal = "", int round = 1)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(text, "question");
        var isLimited = atMost != Timeout.InfiniteTimeSpan;
        var deadline = isLimited ? (Clock.GetUtcNow() + WaitOperation.Limit(atMost)).ToUnixTimeMilliseconds() : 0;
        var form = StoredAnswer<T>.FormOf(Options);
        var name = $"answer {round} to {TaskIds.Hash(Encoding.UTF8.GetBytes($"{to} {key ?? text}"))}";
        return AskAsync<StoredAnswer<T>, Answer<T>?>(to, new Question(text + refusal, form.Choices), round == 1 ? key : name, Configure, ReadAsync);

        void Configure(TaskRequest request)
        {
            request.AnswerSchema = form.Schema;
            if (isLimited) request.Deadline = Math.Max(1, deadline);
        }

        async Task<Answer<T>?> ReadAsync(Task<StoredAnswer<T>> answer)
        {
            StoredAnswer<T> stored;
            try
            {
                stored = await answer;
            }
            catch (SubTaskException expired) when (isLimited && expired.Outcome.State == TaskState.TimedOut)
            {
                return null;
            }

            if (!stored.Text.EndsWith(AnswerForm.Unchecked, StringComparison.Ordinal)) return stored.ToAnswer();

            // A rule may look at the clock or a database, so a replay needs its first verdict.
            var problems = await Steps.EachAsync($"validate {name}", () => ValidateAsync(stored.ToAnswer().Value));
            return problems == ""
                ? stored.ToAnswer()
                : await AskForValueAsync<T>(to, text, atMost, key, $"\n\nThe last answer was refused: {problems}", round + 1);
        }

        async Task<string> ValidateAsync(T value)
        {
            await using var scope = Services.CreateAsyncScope();
            return string.Join(' ', AnswerRules.FindProblems(value, scope.ServiceProvider).Distinct());
        }
    }

    /// <param name="finish">Returns the task that the agent's code gets.</param>
    private Task<TResult> AskAsync<TAnswer, TResult>(
        Addressee? to, Question question, string? key, Action<TaskRequest>? configure, Func<Task<TAnswer>, Task<TResult>> finish)
    {
        CallOperation? call = null;
        var addressee = to is null || (to.IsPerson && Person is null) ? "" : to.ToString();
        var result = finish(RunCallAsync<TAnswer>(Question.Capability, question, key, configure, addressee: addressee, created: operation => call = operation));
        if (call is not null) TaskHistory.DeadQuestions.Watch(call, result);
        return result;
    }
}
