using System.Threading.Channels;
using AgentNet.Common;
using AgentNet.Tasks;
using Microsoft.Extensions.Hosting;

namespace AgentNet.EntityFrameworkCore;

/// <summary>Runs rounds while entries are due. It wakes after a commit, when a retry is due, and at each poll.</summary>
internal sealed class OutboxRelay<TContext>(OutboxOptions options, IServiceProvider services, TimeProvider clock, ILogger<OutboxEntry> logger)
    : IHostedLifecycleService, IDisposable
    where TContext : DbContext
{
    private static readonly string WriterName = $"the outbox of {typeof(TContext).Name}";

    private readonly BackgroundWriters _writers = services.GetRequiredService<BackgroundWriters>();
    private readonly Channel<bool> _wakes = Channel.CreateUnbounded<bool>(new UnboundedChannelOptions { SingleReader = true });
    private readonly CancellationTokenSource _stop = new();
    private IJobObserver? _observer;
    private Task _running = Task.CompletedTask;
    private string? _lastError;

    public CommitInterceptor Interceptor => field ??= new(Wake);

    /// <summary>Refuses a program whose outbox can never work, before its node starts.</summary>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        await using var scope = services.CreateAsyncScope();
        await using var db = await scope.CreateContextAsync<TContext>("The outbox", cancellationToken);
        OutboxWriter.RequireTable(db);
        if (!db.Database.IsRelational())
            throw new InvalidOperationException($"The outbox needs a relational database, not {db.Database.ProviderName}. In tests, use SQLite.");
    }

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        var sender = ActivatorUtilities.CreateInstance<OutboxSender>(services, options);
        Volatile.Write(ref _observer, services.GetService<IJobObserver>());
        Wake();

        // Without the tenant, trace and ambient transaction of the code that starts the host.
        using (ExecutionContext.SuppressFlow()) _running = Task.Run(() => RunAsync(sender), CancellationToken.None);
        return Task.CompletedTask;
    }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await _running.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _stop.Cancel();

    private void Wake()
    {
        if (_stop.IsCancellationRequested) return;

        var observer = Volatile.Read(ref _observer);
        observer?.BeginJob();
        _wakes.Writer.TryWrite(observer is not null);
    }

    private async Task RunAsync(OutboxSender sender)
    {
        await using var timer = clock.CreateTimer(_ => Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        while (await _wakes.Reader.WaitToReadAsync(_stop.Token))
        {
            // Meanwhile the instance that works sends the entries. Refusals here would only delay them.
            await services.GetRequiredService<NodeWait>().Ended.WaitAsync(_stop.Token);
            var jobs = 0;
            while (_wakes.Reader.TryRead(out var isObserved))
                if (isObserved) jobs++;

            timer.Change(await RelayAsync(sender), Timeout.InfiniteTimeSpan);
            while (jobs-- > 0) _observer!.EndJob();
        }
    }

    /// <summary>Sends all entries that are due, and returns the time until the next look at the table.</summary>
    private async Task<TimeSpan> RelayAsync(OutboxSender sender)
    {
        try
        {
            while (true)
            {
                await using var scope = services.CreateAsyncScope();
                await using var db = await scope.CreateContextAsync<TContext>("The outbox", _stop.Token);
                var table = new OutboxTable(db);
                var wait = await table.FindDueTimeAsync(_stop.Token) - clock.GetUtcNow().ToUnixTimeMilliseconds();
                if (wait is null or > 0)
                {
                    if (_lastError is not null) logger.LogInformation("The outbox of {Context} works again.", typeof(TContext).Name);
                    _lastError = null;
                    _writers.Succeed(WriterName);
                    return TimeSpan.FromMilliseconds(Math.Min(wait ?? long.MaxValue, options.PollInterval.TotalMilliseconds));
                }

                await new OutboxRound(table, sender, clock).RunAsync(_stop.Token);
            }
        }
        catch (Exception error) when (!_stop.IsCancellationRequested)
        {
            // Providers have no common error for a missing table.
            if (error.Message != _lastError)
            {
                logger.LogError(
                    error,
                    "The outbox of {Context} cannot use its table, and keeps trying. If the table does not exist, run `dotnet ef migrations add Outbox` and "
                    + "`dotnet ef database update`.",
                    typeof(TContext).Name);
            }

            _lastError = error.Message;
            _writers.Fail(WriterName, error, options.PollInterval);
            return options.PollInterval;
        }
    }
}
