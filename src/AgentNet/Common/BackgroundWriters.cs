using System.Collections.Concurrent;
using System.Data.Common;
using AgentNet.Messages;

namespace AgentNet.Common;

/// <summary>The outcomes of work that writes in the background and retries by itself. No caller sees its errors, so the node reports those that last.</summary>
internal sealed class BackgroundWriters(TimeProvider clock)
{
    private const int MaxReasonLength = 300;
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(30);

    // A writer that has not tried again by then has moved to another node, or has nothing left to write.
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromSeconds(75);

    private readonly ConcurrentDictionary<string, Failure> _failures = [];

    /// <param name="name">What the writer stores, such as "ended tasks".</param>
    /// <param name="retryDelay">The time until its next try, if that is more than a few seconds.</param>
    public void Fail(string name, Exception error, TimeSpan retryDelay = default)
    {
        var failure = new Failure(ReasonOf(error), clock.GetTimestamp(), clock.GetTimestamp(), retryDelay);
        _failures.AddOrUpdate(name, failure, (_, last) => IsOver(last) ? failure : failure with { Since = last.Since });
    }

    public void Succeed(string name)
    {
        if (_failures.ContainsKey(name)) _failures.TryRemove(name, out _);
    }

    public void Clear() => _failures.Clear();

    /// <summary>Notes the outcome of a write, and passes it on.</summary>
    public async Task<T> WatchAsync<T>(string name, Func<Task<T>> write)
    {
        try
        {
            var result = await write();
            Succeed(name);
            return result;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            Fail(name, error);
            throw;
        }
    }

    /// <inheritdoc cref="WatchAsync{T}"/>
    public Task WatchAsync(string name, Func<Task> write) => WatchAsync(name, async () =>
    {
        await write();
        return true;
    });

    public IEnumerable<FailingWriter> FindFailing() =>
        from writer in _failures
        let time = clock.GetElapsedTime(writer.Value.Since)
        where time >= ReportAfter && !IsOver(writer.Value)
        orderby writer.Key
        select new FailingWriter { Name = writer.Key, Reason = writer.Value.Reason, Seconds = (long)time.TotalSeconds };

    /// <summary>Libraries wrap the error of the database in their own.</summary>
    private static string ReasonOf(Exception error)
    {
        var cause = error;
        while (cause is not DbException && cause.InnerException is { } inner) cause = inner;
        var line = (cause is DbException ? cause : error).Message.Split('\n')[0].Trim();
        return line.Length > MaxReasonLength ? line[..MaxReasonLength] : line;
    }

    private bool IsOver(Failure failure) => clock.GetElapsedTime(failure.LastAt) > failure.RetryDelay + ForgetAfter;

    private sealed record Failure(string Reason, long Since, long LastAt, TimeSpan RetryDelay);
}
