using AgentNet.Messages;
using AgentNet.Storage;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AgentNet.Tasks;

/// <summary>
/// Checks whether tasks are accepted. A node stays ready while the coordinator moves, since requests wait for it, and while the database does not
/// answer, since the other nodes cannot reach it either. It is not ready if no coordinator can start although the database answers.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CoordinatorHealthCheck(IRequiredActor<Coordinator> coordinator, DatabaseHealthCheck database, TimeProvider clock) : IHealthCheck
{
    private static readonly TimeSpan TimeToMove = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    private const long Never = long.MinValue;

    private readonly Lock _lock = new();
    private Task _question = Task.CompletedTask;
    private long _lastAnswer = Never;

    private bool HasAnswered => Volatile.Read(ref _lastAnswer) is not Never and var last && clock.GetElapsedTime(last) < TimeToMove;

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        Task question;
        lock (_lock) question = _question.IsCompleted ? _question = AskAsync() : _question;

        // Probes come every few seconds, so the last result is enough.
        if (!HasAnswered) await question.WaitAsync(cancellationToken);
        return HasAnswered || (await database.CheckHealthAsync(context, cancellationToken)).Status != HealthStatus.Healthy
            ? HealthCheckResult.Healthy()
            : HealthCheckResult.Unhealthy("No coordinator accepts tasks. If this lasts, the logs of the nodes say why.");
    }

    private async Task AskAsync()
    {
        var answer = await coordinator.ActorRef.AskOrNullAsync<object>(new FindTasks { Ids = { "" } }, AnswerTimeout, CancellationToken.None);
        if (answer is TasksFound) Volatile.Write(ref _lastAnswer, clock.GetTimestamp());
    }
}
