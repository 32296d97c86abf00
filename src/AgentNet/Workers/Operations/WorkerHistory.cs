using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Workers.Operations;

/// <summary>
/// The history of a task as this node knows it during one attempt of a worker. The worker may use other nodes too. Rows are numbered without gaps, so
/// a change that was decided on an outdated copy is not stored, and is decided again.
/// </summary>
internal sealed class WorkerHistory(TaskHistories services, WorkToken work, TaskRequest request)
{
    private readonly SemaphoreSlim _lock = new(1);
    private StoredHistory? _stored;
    private HistoryCheck? _check;
    private int _nextRow;

    public TaskHistories Services => services;

    public WorkToken Work => work;

    /// <summary>The request of the task, with the tenant in its ids.</summary>
    public TaskRequest Request => request;

    public string TaskId => request.Id;

    /// <summary>The options with the defaults of the task. They are known once the history has been read.</summary>
    public TaskOptions Options { get; private set; } = null!;

    /// <summary>Whether the rules judge a call again after its last yes.</summary>
    public bool AsksRulesAgain { get; private set; }

    /// <summary>Held while rules judge a call, so that parallel calls see each other.</summary>
    public SemaphoreSlim Judging { get; } = new(1);

    /// <summary>Reads the history, and stores what the function adds to it. The function may run several times.</summary>
    /// <exception cref="AgentNetException">The worker no longer has the task. Nothing is stored then.</exception>
    public async Task<T> UpdateAsync<T>(WorkerClient workers, Func<HistoryChange, T> decide, CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        try
        {
            while (true)
            {
                var stored = _stored ?? await ReadAsync(cancellationToken);

                // The copy has entries that are not stored until the write has succeeded.
                _stored = null;
                var change = new HistoryChange(stored, $"{work.Attempt.Token.Epoch}.{work.Attempt.Token.Number}");
                var result = decide(change);
                if (change.Row.Entries.Count > 0)
                {
                    // The lease is checked after the read. If a newer attempt writes after that, this row's number is taken.
                    await workers.RenewAsync(work, cancellationToken);
                    var row = change.Row.With(services.DefaultsOf(stored));
                    if (!await services.Store.AppendAsync(TaskId, _nextRow++, row, change.Values, cancellationToken, _check)) continue;
                }

                _stored = stored;
                return result;
            }
        }
        finally
        {
            _lock.Release();
        }
    }

    private async Task<StoredHistory> ReadAsync(CancellationToken cancellationToken)
    {
        _check = new HistoryCheck(services.Store, TaskId);
        var stored = await services.ReadOrInheritAsync(Request, cancellationToken);
        _nextRow = stored.NextRow;
        Options = services.OptionsOf(stored).Tasks;
        AsksRulesAgain = services.OptionsOf(stored).Has(Change.RulesAreAskedAgain);
        return stored;
    }
}
