using AgentNet.AI.Evaluation.Scores;
using AgentNet.AI.Inspection;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;

namespace AgentNet.Scores;

/// <summary>Records how good the answers of ended tasks were. A task has one score for each name, and a later one replaces it.</summary>
public sealed class ScoreClient
{
    private const int MaxScores = 50;

    private readonly IServiceProvider _services;
    private readonly TaskClient _tasks;
    private readonly ScoreStore _store;

    internal ScoreClient(IServiceProvider services)
    {
        _services = services;
        _tasks = services.GetRequiredService<TaskClient>();
        _store = services.GetRequiredService<ScoreStore>();
    }

    /// <summary>Returns the scores of a task. A user gets only their own vote.</summary>
    public async Task<IReadOnlyList<TaskScore>> GetAsync(string taskId, CancellationToken cancellationToken = default)
    {
        var task = await _tasks.GetAsync(taskId, cancellationToken);
        var scores = await _store.FindAsync(await _tasks.ResolveAsync(taskId, cancellationToken), task.EndedAt, cancellationToken);
        return Tenant.Current.IsRestricted ? scores.FindAll(score => score.Source == ScoreSource.Person) : scores;
    }

    /// <summary>Records the thumbs up or down of the user who got the answer. Null takes the vote back.</summary>
    public async Task VoteAsync(string taskId, bool? isUp, CancellationToken cancellationToken = default)
    {
        var (id, task) = await GetEndedAsync(taskId, cancellationToken);
        if (task.Request.ParentId != "") Tenant.Current.RefusePerson("vote on a sub-task");
        await (isUp is { } up
            ? _store.SaveAsync(id, task, new TaskScore(TaskScore.Vote, up ? 1 : 0, ScoreSource.Person), cancellationToken)
            : _store.DeleteAsync(id, TaskScore.Vote, cancellationToken));
    }

    /// <summary>Records a score that code or a model has given.</summary>
    public async Task AddAsync(string taskId, TaskScore score, CancellationToken cancellationToken = default)
    {
        Tenant.Current.RefusePerson("give a score other than their vote");
        score.Check();
        var (id, task) = await GetEndedAsync(taskId, cancellationToken);
        if ((await _store.FindAsync(id, task.EndedAt, cancellationToken)).Count(known => known.Name != score.Name) >= MaxScores)
            throw new AgentNetException("invalid-request", $"The task '{taskId}' has {MaxScores} scores already. Use one of their names.");

        await _store.SaveAsync(id, task, score, cancellationToken);
    }

    /// <summary>Runs the scores and evaluators that this program has added for the capability of a completed task, and records them.</summary>
    public async Task<IReadOnlyList<TaskScore>> EvaluateAsync(string taskId, CancellationToken cancellationToken = default)
    {
        Tenant.Current.RefusePerson("evaluate a task");
        var (id, task) = await GetEndedAsync(taskId, cancellationToken);
        var capability = task.Request.Capability;
        if (task.State != TaskState.Completed) throw new AgentNetException("not-scorable", $"The task '{taskId}' has not completed, so it has no answer.");
        if (!_services.GetServices<Scorer>().Any(scorer => scorer.Capability == capability))
            throw new AgentNetException("not-scorable", $"This program has no scores for '{capability}'. Call AddScore or AddEvaluator in AddAgentNet.");

        var payloads = _services.GetRequiredService<PayloadStore>();
        var input = await ChatInput.ReadAsync(task.Request.Input, payloads, cancellationToken);
        var answer = ChatInput.TextOf(await payloads.ReadAsync(task.Result, cancellationToken));
        await using var scope = _services.CreateAsyncScope();
        var scores = await Scorer.RunAllAsync(scope.ServiceProvider, capability, input.Messages, answer, cancellationToken);
        foreach (var score in scores) await _store.SaveAsync(id, task, score, cancellationToken);
        return scores;
    }

    private async Task<(string StoredId, TaskInfo Task)> GetEndedAsync(string taskId, CancellationToken cancellationToken)
    {
        var task = await _tasks.GetAsync(taskId, cancellationToken);
        return task.EndedAt > 0
            ? (await _tasks.ResolveAsync(taskId, cancellationToken), task)
            : throw new AgentNetException("not-scorable", $"The task '{taskId}' has not ended. Wait for its answer first.");
    }
}
