using System.Data.Common;
using AgentNet.Dashboard.Access;
using AgentNet.Dashboard.Layout;
using AgentNet.Dashboard.Network;
using AgentNet.Messages;
using Microsoft.AspNetCore.Components;

namespace AgentNet.Dashboard.Parts;

/// <summary>A page that shows the current state of the network, and is updated every second.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class LivePage : ComponentBase, IDisposable
{
    private const int MaxSkippedUpdates = 10;

    private readonly CancellationTokenSource _closed = new();
    private readonly SemaphoreSlim _reading = new(1);
    private bool _isUpdating;
    private long? _lastTurn;
    private WorkStatistics? _lastWork;
    private int _skippedUpdates;

    [Inject]
    internal NetworkMonitor Monitor { get; set; } = null!;

    [Inject]
    internal Operator Operator { get; set; } = null!;

    [Inject]
    internal Browser Browser { get; set; } = null!;

    internal NetworkView Network => Monitor.Now;

    protected CancellationToken Closed => _closed.Token;

    /// <summary>The error of the last read; null when it succeeded.</summary>
    protected string? Problem { get; private set; }

    /// <summary>Set by a page that shows only tasks of this capability, so that it is not read again for each other task.</summary>
    private protected virtual string? ShownCapability => null;

    private protected WorkStatistics? ShownWork => Network.Statistics?.Capabilities.FirstOrDefault(work => work.Name == ShownCapability);

    protected override void OnInitialized() => Monitor.Changed += Update;

    protected override Task OnParametersSetAsync() => RefreshAsync();

    /// <summary>Reads the data that the page shows in addition to <see cref="Network"/>.</summary>
    protected virtual Task ReadAsync() => Task.CompletedTask;

    /// <summary>Called every second. Reads again when a task has changed since the last read, or when that read failed.</summary>
    protected virtual Task UpdateAsync() => Problem is null && !IsOutdated() ? Task.CompletedTask : RefreshAsync();

    protected async Task RefreshAsync()
    {
        // Only one read at a time, so that a slow answer never replaces a newer one.
        await _reading.WaitAsync(Closed);
        try
        {
            (_lastTurn, _lastWork, _skippedUpdates) = (Network.Statistics?.LastTurn, ShownWork, 0);
            using (Operator.UseKey()) Problem = await TryAsync(ReadAsync);
        }
        finally
        {
            _reading.Release();
        }
    }

    /// <summary>Returns the error message; null after success, or when the page was closed meanwhile.</summary>
    protected static async Task<string?> TryAsync(Func<Task> read)
    {
        try
        {
            await read();
            return null;
        }
        catch (Exception refused) when (refused is AgentNetException or PermanentTaskException or DbException)
        {
            return refused.Message;
        }
        catch (Google.Protobuf.InvalidProtocolBufferException damaged)
        {
            return Gateway.ProblemFilter.Explain(damaged)!.Message;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        Monitor.Changed -= Update;
        _closed.Cancel();
        GC.SuppressFinalize(this);
    }

    // The numbers of a capability do not show every change, such as a task that goes to sleep at once.
    private bool IsOutdated() => _lastTurn != Network.Statistics?.LastTurn
        && (ShownCapability is null || ShownWork is { Running: > 0 } || !Equals(ShownWork, _lastWork) || ++_skippedUpdates > MaxSkippedUpdates);

    private void Update() => _ = InvokeAsync(async () =>
    {
        // Skips updates while a slow one is still running.
        if (_closed.IsCancellationRequested || _isUpdating) return;

        _isUpdating = true;
        try
        {
            await UpdateAsync();
            StateHasChanged();
        }
        catch (OperationCanceledException)
        {
            // The page was closed.
        }
        catch (Exception error)
        {
            await DispatchExceptionAsync(error);
        }

        _isUpdating = false;
    });
}
