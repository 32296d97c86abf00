using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Microsoft.Agents.AI;

namespace AgentNet.AI.Runs;

/// <summary>Carries updates to the loop of a caller, and tells when that has handled them.</summary>
internal sealed class UpdatePipe
{
    private readonly Channel<(AgentResponseUpdate? Update, Action? AfterRead)> _queue =
        Channel.CreateUnbounded<(AgentResponseUpdate?, Action?)>();

    public void Write(AgentResponseUpdate update, Action? afterRead = null) => _queue.Writer.TryWrite((update, afterRead));

    /// <summary>Ends when the caller asks for more than it has, or has left.</summary>
    public Task WaitForReaderAsync()
    {
        var read = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return _queue.Writer.TryWrite((null, read.SetResult)) ? read.Task : Task.CompletedTask;
    }

    public async IAsyncEnumerable<AgentResponseUpdate> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (await _queue.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
        {
            if (!_queue.Reader.TryRead(out var next)) continue;
            if (next.Update is { } update) yield return update;
            next.AfterRead?.Invoke();
        }
    }

    public void Complete() => _queue.Writer.TryComplete();

    /// <summary>Releases the writers that wait for a caller which has left.</summary>
    public void Abandon()
    {
        Complete();
        while (_queue.Reader.TryRead(out var next))
            if (next.Update is null) next.AfterRead!();
    }
}
