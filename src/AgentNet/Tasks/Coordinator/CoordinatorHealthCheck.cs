using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AgentNet.Tasks;

/// <summary>
/// Checks whether tasks are accepted. While they are refused, the node is degraded at first: it stays ready through a failover, so that clients get a
/// clear error and try again. If that lasts, it is not ready, unless its readiness depends only on itself.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CoordinatorHealthCheck(IRequiredActor<Coordinator> coordinator, DatabaseHealthCheck database, TimeProvider clock) : IHealthCheck
{
    // Requests wait for a coordinator that moves.
    private static readonly TimeSpan TimeToMove = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TimeToRecover = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ShortAnswerTimeout = TimeSpan.FromMilliseconds(300);

    private const long Never = long.MinValue;

    private readonly Lock _lock = new();
    private Task _question = Task.CompletedTask;
    private long _lastSuccess = Never;
    private volatile bool _wasRefused;

    /// <summary>Whether a node that has once reached a coordinator stays ready. Otherwise the fault of another node empties a load balancer.</summary>
    internal bool StaysReady { get; init; }

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        Task question;
        lock (_lock) question = _question.IsCompleted ? _question = AskAsync() : _question;

        // A coordinator that is busy or moving must not make the probe time out.
        var staysReady = StaysReady && Volatile.Read(ref _lastSuccess) != Never;
        var timeout = staysReady || HasWorkedWithin(TimeToMove) ? ShortAnswerTimeout : Timeout.InfiniteTimeSpan;
        await question.WaitAsync(timeout, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (FindProblem() is not { } problem) return HealthCheckResult.Healthy();

        return staysReady || HasWorkedWithin(TimeToRecover) ? HealthCheckResult.Degraded(problem) : HealthCheckResult.Unhealthy(problem);
    }

    private bool HasWorkedWithin(TimeSpan time) => Volatile.Read(ref _lastSuccess) is not Never and var last && clock.GetElapsedTime(last) < time;

    // Probes need no key, so the texts name no hosts and folders.
    private string? FindProblem()
    {
        if (database.Database.ServerProblem is not null) return "No task is accepted, since the database accepts no writes. The log of this node says why.";
        if (database.Database.FindDiskProblem() is not null) return "The disk of the store is full or nearly so. Tasks are refused when nothing fits.";

        return !_wasRefused && HasWorkedWithin(TimeToMove) ? null : "No coordinator accepts tasks. If this lasts, the logs of the nodes say why.";
    }

    private async Task AskAsync()
    {
        var answer = await coordinator.ActorRef.AskOrNullAsync<object>(new FindTasks { Ids = { "" } }, AnswerTimeout, CancellationToken.None);
        if (answer is not null) _wasRefused = answer is not TasksFound;

        // A coordinator answers from its memory until a write fails.
        if (answer is TasksFound && database.Database.ServerProblem is null) Volatile.Write(ref _lastSuccess, clock.GetTimestamp());
    }
}
