using AgentNet.Gateway.Api.Workers;

namespace AgentNet.Gateway.Outbound.Uplink;

/// <summary>Tells the other network about a task: parts of the result, progress, and the end. Renews the lease until then.</summary>
internal sealed class UplinkReports(UplinkClient there, string token)
{
    private static readonly TimeSpan RenewAfter = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Queue<ReportBody> _parts = [];
    private readonly SemaphoreSlim _news = new(0);
    private ReportBody? _progress;
    private (string Verb, object Body)? _end;
    private volatile bool _isEnding;

    public void Add(ReportBody part) => Change(() => _parts.Enqueue(part));

    /// <summary>Replaces earlier progress that was not sent yet.</summary>
    public void Progress(double fraction, string message) => Change(() => _progress = new ReportBody(fraction, Shorten(message)));

    public void Complete(RawJson result) => End(WorkerReport.Complete, result);

    public void Fail(Problem problem, bool isPermanent) => End(WorkerReport.Fail, new FailureBody(Shorten(problem.Message), problem.Code, isPermanent));

    public void Decline(string reason) => End(WorkerReport.Decline, new DeclineBody(Shorten(reason)));

    /// <summary>Returns true when the other network has accepted the end, and false if it no longer wants the task.</summary>
    public async Task<bool> SendAsync(CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (sending, renewing) = (SendNewsAsync(over.Token), RenewAsync(over.Token));
        try
        {
            // If the other network has accepted the end, but its answer was lost, there is no lease to renew. The next answer to the end tells more.
            return await Task.WhenAny(sending, renewing) == renewing && !_isEnding ? await renewing : await sending;
        }
        finally
        {
            await over.CancelAsync();
        }
    }

    private async Task<bool> SendNewsAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _news.WaitAsync(cancellationToken);
            if (TakeNext() is not var (verb, body)) continue;

            try
            {
                await there.ReportAsync(token, verb, body, cancellationToken);
                if (_isEnding) return true;
            }
            catch (AgentNetException lost) when (lost.Code == "attempt-lost")
            {
                return false;
            }
            catch (AgentNetException refused) when (verb != WorkerReport.Fail)
            {
                // For example, the result does not fit the schema that the capability had there.
                Fail(refused.Problem, isPermanent: true);
            }
        }
    }

    /// <summary>Returns false when the other network no longer wants the task.</summary>
    private async Task<bool> RenewAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                await Task.Delay(RenewAfter, cancellationToken);
                await there.ReportAsync(token, WorkerReport.Renew, new { }, cancellationToken);
            }
        }
        catch (AgentNetException lost) when (lost.Code == "attempt-lost")
        {
            return false;
        }
    }

    private void End(string verb, object body) => Change(() => _end = (verb, body));

    private void Change(Action change)
    {
        lock (_lock) change();
        _news.Release();
    }

    /// <summary>Returns null if this progress was replaced by newer one, which is already sent.</summary>
    private (string Verb, object Body)? TakeNext()
    {
        lock (_lock)
        {
            if (_parts.TryDequeue(out var part)) return (WorkerReport.Progress, part);

            if (_progress is { } progress)
            {
                _progress = null;
                return (WorkerReport.Progress, progress);
            }

            _isEnding = _end is not null;
            return _end;
        }
    }

    private static string Shorten(string text) => text.Length <= WorkerReport.MaxTextLength ? text : text[..WorkerReport.MaxTextLength];
}
