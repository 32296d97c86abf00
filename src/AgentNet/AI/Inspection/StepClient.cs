using System.Globalization;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.AI.Inspection;

/// <summary>Returns what a task has done, with prompts, results and stack traces.</summary>
internal sealed class StepClient(
    TaskClient tasks, HistoryStore histories, PayloadStore payloads, PromptStore prompts, ConversationLog log, ITurnSource journal, FailureStore failures,
    AgentNetOptions options)
{
    private const int MaxPageBytes = 4 << 20;

    /// <param name="after">The number of the last step of the previous page.</param>
    /// <param name="mayUse">Whether the client may see the inputs of a capability.</param>
    public async Task<StepPage> ListAsync(string taskId, long after, int limit, Func<string, bool> mayUse, CancellationToken cancellationToken)
    {
        var (task, listed, reader) = await OpenAsync(taskId, mayUse, cancellationToken);
        var (steps, bytes) = (new List<StepDetails>(), 0L);
        foreach (var step in listed.Where(step => step.Number > after).Take(limit).TakeWhile(_ => bytes < MaxPageBytes))
        {
            steps.Add(await reader.ReadAsync(step));
            bytes += JsonSerializer.SerializeToUtf8Bytes(steps[^1]).Length;
        }

        var next = steps.Count > 0 && steps[^1].Number < listed[^1].Number ? steps[^1].Number.ToString(CultureInfo.InvariantCulture) : null;
        return new StepPage(task.Request.Id, options.Tasks.RecordSteps, await ListAttemptsAsync(task, cancellationToken), steps, next);
    }

    /// <summary>Returns the first step with this name, or else the one with this number. Its prompt is whole.</summary>
    public async Task<StepDetails> GetAsync(string taskId, string nameOrNumber, Func<string, bool> mayUse, CancellationToken cancellationToken)
    {
        var (_, listed, reader) = await OpenAsync(taskId, mayUse, cancellationToken);
        var step = listed.Find(step => step.Name == nameOrNumber) ?? listed.Find(step => step.Number.ToString(CultureInfo.InvariantCulture) == nameOrNumber);
        return await reader.ReadAsync(step ?? throw new AgentNetException(
            "unknown-step", $"Task '{taskId}' has no step '{nameOrNumber}'. List their numbers and names with: agentnet task {taskId} --steps"));
    }

    private static string StateOf(Attempt attempt) => attempt switch
    {
        { EndedAt: 0 } => "open",
        { HasPaused: true } => "paused",
        { IsLost: true } => "lost",
        _ => JsonNamingPolicy.KebabCaseLower.ConvertName(attempt.Outcome.ToString()),
    };

    private async Task<(TaskInfo Task, List<ListedStep> Steps, StepReader Reader)> OpenAsync(
        string taskId, Func<string, bool> mayUse, CancellationToken cancellationToken)
    {
        Tenant.Current.RefusePerson("read the steps of a task");
        var task = await tasks.GetAsync(taskId, cancellationToken);
        if (!mayUse(task.Request.Capability))
            throw new AgentNetException(Problem.NotAllowed, $"The client may not use '{task.Request.Capability}', so it may not read the steps of its tasks.");

        var history = await histories.ReadAsync(Tenant.Current.Enter(taskId), cancellationToken);
        var subTasks = await tasks.FindAsync(new FindTasks { ParentId = taskId, Limit = int.MaxValue }, cancellationToken);
        var promptReader = new PromptReader(prompts, history, log, journal, ExchangeServices.OwnerOf(task.Request));
        var reader = new StepReader(task, history, promptReader, tasks, payloads, mayUse, cancellationToken);
        var steps = ListedStep.Of(task, history, [.. subTasks.Reverse()], Tenant.Current.Leave);
        if (!StepNumbers.HaveGaps(options))
            foreach (var (index, step) in steps.Index()) step.Number = index + 1;
        return (task, steps, reader);
    }

    private async Task<List<StepAttempt>> ListAttemptsAsync(TaskInfo task, CancellationToken cancellationToken)
    {
        List<StepAttempt> attempts = [];
        foreach (var (index, attempt) in task.Attempts.Index())
        {
            var number = StepReader.NumberOf(task, index);
            var stack = attempt.Outcome == TaskState.Failed ? await failures.FindAsync(Tenant.Current.Enter(task.Request.Id), number, cancellationToken) : null;
            var failure = attempt.Problem is { } problem ? new StepFailure(problem.Message, stack) : null;
            attempts.Add(new StepAttempt(number, attempt.AgentId, attempt.Version == "" ? null : attempt.Version, StateOf(attempt), failure));
        }

        return attempts;
    }
}
