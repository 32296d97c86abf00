using System.Data.Common;
using System.Diagnostics;
using System.Net.Sockets;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>
/// Owns all connections to PostgreSQL, and keeps them on one server: the primary. A server is known by the time of its start, since a name may lead to
/// another machine at any moment. When a new one appears, all connections to the last one are cut, and <see cref="ServerChanged"/> is cancelled.
/// </summary>
internal sealed class PostgresConnector : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RebuildInterval = TimeSpan.FromSeconds(5);

    // How long a search waits for the current host, once another one has answered as a primary.
    private static readonly TimeSpan PreferenceTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly List<Socket> _sockets = [];
    private readonly PeriodicTimer _timer = new(CheckInterval);
    private readonly PostgresSetup? _setup;
    private readonly ILogger _log;
    private NpgsqlConnectionStringBuilder _settings;
    private PostgresHost[] _hosts;
    private volatile PostgresHost _host;
    private volatile CancellationTokenSource _serverChanged = new();
    private volatile string? _problem;
    private volatile bool _isSignInRefused;
    private bool _hasReadOnlySessions;
    private DateTime? _primaryStartedAt;
    private long _rebuiltAt;
    private int _poolSize = Database.DefaultPoolSize;

    // Grows whenever a primary has answered or the hosts are replaced. A search that began before is outdated.
    private long _knowledge;

    /// <param name="setup">Null outside of a node, where nothing watches the server.</param>
    public PostgresConnector(string connectionString, PostgresSetup? setup, ILogger log)
    {
        _setup = setup;
        _log = log;
        _settings = new NpgsqlConnectionStringBuilder(connectionString);
        _hosts = CreateHosts();
        _host = _hosts[0];
    }

    /// <summary>The host that new connections go to.</summary>
    public PostgresHost Host => _host;

    public StatementPreparer Preparer { get; } = new();

    /// <inheritdoc cref="Database.ServerChanged"/>
    public CancellationToken ServerChanged => _serverChanged.Token;

    /// <summary>Why no server accepted writes at the last check, or null.</summary>
    public string? Problem => _problem;

    /// <summary>Callers treat this failure like a lost connection.</summary>
    public static NpgsqlException NewServerChangedException() => Unavailable("PostgreSQL has restarted or failed over.");

    /// <summary>Stops waiting for work when its server is left. Npgsql cannot end a sign-in or a cancellation that waits for a silent machine.</summary>
    public static async Task<T> UnlessChangedAsync<T>(Task<T> work, CancellationToken serverChanged)
    {
        try
        {
            return await work.WaitAsync(serverChanged);
        }
        catch (OperationCanceledException stopped) when (stopped.CancellationToken == serverChanged)
        {
            throw NewServerChangedException();
        }
    }

    /// <summary>Chooses the first host: the primary, or a standby if there is none.</summary>
    public void ChooseHost()
    {
        if (_hosts.Length == 1) return;

        var answers = Task.Run(() => AskAllAsync(Timeout.InfiniteTimeSpan)).GetAwaiter().GetResult();
        var chosen = answers.Find(answer => answer.State is { IsStandby: false }) ?? answers.Find(answer => answer.State is not null);

        // The refusal of a server says more than the silence of another.
        _host = chosen?.Host
            ?? answers.Find(answer => answer.Failure is PostgresException or AgentNetException)?.Host
            ?? throw Unavailable(Describe(answers));
    }

    /// <summary>Applies the final settings, which depend on what the server has. A node watches the server from now on.</summary>
    public void Start(NpgsqlConnectionStringBuilder settings)
    {
        Use(settings);
        if (_setup is null) return;

        using (ExecutionContext.SuppressFlow()) _ = Task.Run(WatchAsync);
    }

    /// <summary>Opens a connection. It gives up on a silent server as soon as another one is the primary.</summary>
    public async Task OpenAsync(Func<CancellationToken, Task> open, CancellationToken cancellationToken)
    {
        var changed = ServerChanged;
        using var either = cancellationToken.CanBeCanceled ? CancellationTokenSource.CreateLinkedTokenSource(changed, cancellationToken) : null;
        try
        {
            await open(either?.Token ?? changed);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw NewServerChangedException();
        }
        catch (PostgresException refused) when (refused.IsSignInRefused())
        {
            _isSignInRefused = true;
            throw;
        }
    }

    /// <summary>Replaces the default size of the pool. Queries that have begun keep their connections.</summary>
    public void ResizePool(int size)
    {
        lock (_lock)
        {
            _poolSize = size;
            foreach (var host in _hosts) host.ResizePool(size);
        }
    }

    public void Dispose() => _timer.Dispose();

    // The inner exception makes it transient.
    private static NpgsqlException Unavailable(string message) => new(message, new IOException(message));

    private static string Describe(List<Answer> answers) => string.Join(' ', answers.Select(answer => answer.State switch
    {
        null => $"{answer.Host}: {answer.Failure?.Message.TrimEnd('.') ?? "no answer"}.",
        { IsStandby: true } => $"{answer.Host} is a standby.",
        _ => $"{answer.Host} is read-only.",
    }));

    private PostgresHost[] CreateHosts() =>
        [.. _settings.Host!.Split(',').Select(name => new PostgresHost(name.Trim(), _settings, _poolSize, _setup, Admit))];

    private void Use(NpgsqlConnectionStringBuilder settings)
    {
        var before = _hosts;
        lock (_lock)
        {
            _knowledge++;
            _settings = settings;
            _hosts = CreateHosts();
            _host = _hosts[Array.IndexOf(before, _host)];
        }

        foreach (var host in before) host.Retire();
    }

    /// <summary>Decides about each new connection, before its first use.</summary>
    private void Admit(PostgresHost host, PostgresState state, Socket? socket)
    {
        lock (_lock)
        {
            if (host != _host) throw NewServerChangedException();

            // A standby may be behind, so it is not even read. Only a region that stands by begins with one.
            if (state.IsStandby && _primaryStartedAt is not null) throw Unavailable($"PostgreSQL at {host} is a standby now.");
            if (!state.IsStandby) Follow(host, state);

            _sockets.RemoveAll(known => known.SafeHandle.IsClosed);
            if (socket is not null) _sockets.Add(socket);
        }

        if (!state.IsReadOnly) Report(problem: null);
    }

    /// <summary>Called under the lock.</summary>
    private void Follow(PostgresHost host, PostgresState primary)
    {
        var (before, isSame) = (_host, (_primaryStartedAt ?? primary.StartedAt) == primary.StartedAt);
        _primaryStartedAt = primary.StartedAt;
        if (!primary.IsReadOnly) _knowledge++;

        // A session that began while the database was read-only stays so.
        if (_hasReadOnlySessions && !primary.IsReadOnly) before.ClearPool();
        _hasReadOnlySessions = primary.IsReadOnly;
        if (isSame && host == before) return;

        _sockets.ForEach(PostgresSocket.Cut);
        _sockets.Clear();
        before.ClearPool();
        _host = host;
        _ = Interlocked.Exchange(ref _serverChanged, new CancellationTokenSource()).CancelAsync();
        _log.LogWarning("PostgreSQL has restarted or failed over. This node now uses {Host}, which started at {Time:u}.", host, primary.StartedAt);
    }

    /// <summary>
    /// A check uses the pool, and needs no connection of its own. If the pool is only busy, the search finds the same server, and nothing changes.
    /// Searches overlap, so that one which waits for a silent host does not delay the next question to a standby.
    /// </summary>
    private async Task WatchAsync()
    {
        var (check, began) = (Task.FromResult(true), 0L);
        while (await _timer.WaitForNextTickAsync())
        {
            if (_isSignInRefused) RenewCredentials();
            var hasFailed = check.IsCompleted ? check is not { IsCompletedSuccessfully: true, Result: true } : Stopwatch.GetElapsedTime(began) > CheckTimeout;
            if (hasFailed) _ = SearchAsync();
            if (!check.IsCompleted) continue;

            began = Stopwatch.GetTimestamp();
            check = CheckAsync();
        }
    }

    private async Task<bool> CheckAsync()
    {
        try
        {
            var host = _host;
            await using var connection = host.Pooled.CreateConnection();
            await OpenAsync(connection.OpenAsync, CancellationToken.None);
            var state = await PostgresState.ReadAsync(connection, CancellationToken.None);

            // A standby that is promoted keeps its connections.
            Admit(host, state, socket: null);
            return !state.IsReadOnly;
        }
        catch (DbException)
        {
            return false;
        }
    }

    private async Task SearchAsync()
    {
        var known = Volatile.Read(ref _knowledge);
        var answers = await AskAllAsync(SearchTimeout);
        if (answers.Exists(answer => answer.Failure is DbException failure && failure.IsSignInRefused())) _isSignInRefused = true;

        var primary = answers.Find(answer => answer.State is { IsReadOnly: false });
        lock (_lock)
        {
            if (known != _knowledge) return;

            if (primary is not null) Follow(primary.Host, primary.State!);
            Report(primary is null ? Describe(answers) : null);
        }
    }

    /// <summary>Asks all hosts at the same time, so that a silent one delays nothing. The answer of the current host comes first.</summary>
    private async Task<List<Answer>> AskAllAsync(TimeSpan timeout)
    {
        var current = _host;
        using var limit = new CancellationTokenSource(timeout);
        return [.. await Task.WhenAll(_hosts.OrderBy(host => host != current).Select(AskAsync))];

        async Task<Answer> AskAsync(PostgresHost host)
        {
            try
            {
                var state = await host.ReadStateAsync(limit.Token).WaitAsync(limit.Token);
                if (!state.IsReadOnly) limit.CancelAfter(host == current ? TimeSpan.Zero : PreferenceTimeout);
                return new Answer(host, state, Failure: null);
            }
            catch (Exception failure)
            {
                // The code that a program has given to ConfigurePostgres may throw anything.
                return new Answer(host, State: null, failure is OperationCanceledException ? null : failure);
            }
        }
    }

    /// <summary>Only after a refusal, since the settings may have a new password before the server has it.</summary>
    private void RenewCredentials()
    {
        _isSignInRefused = false;
        if (_setup!.ReadSettings() is { } fresh && (fresh.Username != _settings.Username || fresh.Password != _settings.Password))
        {
            Rebuild(new NpgsqlConnectionStringBuilder(_settings.ConnectionString) { Username = fresh.Username, Password = fresh.Password });
            _log.LogInformation("PostgreSQL has refused the sign-in. This node now uses the new user name and password of AgentNet:Database.");
        }
        else if (_setup.HasHooks && Stopwatch.GetElapsedTime(_rebuiltAt) > RebuildInterval)
        {
            // A data source keeps the password of a periodic provider until its next refresh. A new one asks at once.
            Rebuild(_settings);
        }
    }

    private void Rebuild(NpgsqlConnectionStringBuilder settings)
    {
        var before = _hosts;
        _rebuiltAt = Stopwatch.GetTimestamp();
        Use(settings);
        foreach (var host in before) _ = host.DisposeLaterAsync();
    }

    private void Report(string? problem)
    {
        // A node that waits for its first primary says so itself.
        if (Interlocked.Exchange(ref _problem, problem) is var before && (before == problem || _primaryStartedAt is null)) return;

        if (problem is null) _log.LogInformation("PostgreSQL at {Host} accepts writes again.", _host);
        else _log.LogWarning("No PostgreSQL server accepts writes, and this node keeps looking for one. {Problem}", problem);
    }

    /// <param name="State">Null if the host has failed, or has not answered in time.</param>
    private sealed record Answer(PostgresHost Host, PostgresState? State, Exception? Failure);
}
