namespace AgentNet.Common;

/// <summary>
/// Limits the bytes that several users hold in memory together. The oldest user never waits. So users that need more and more cannot block each other,
/// and one that needs more than the whole budget gets its turn.
/// </summary>
internal sealed class ByteBudget(long max)
{
    private readonly LinkedList<Share> _shares = [];
    private TaskCompletionSource? _freed;
    private long _used;

    public long Max => max;

    /// <summary>What one user holds. It begins empty.</summary>
    public sealed class Share(ByteBudget budget) : IDisposable
    {
        private LinkedListNode<Share>? _place;

        public long Bytes { get; private set; }

        public bool TryResize(long bytes) => Resize(bytes) is null;

        /// <summary>Waits until there is room. A share can always shrink.</summary>
        public async Task ResizeAsync(long bytes, CancellationToken cancellationToken)
        {
            while (Resize(bytes) is { } freed) await freed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        public void Dispose()
        {
            lock (budget._shares)
            {
                if (_place is null) return;

                budget._shares.Remove(_place);
                _place = null;
                Set(0);
            }
        }

        /// <summary>Returns null if it has succeeded, and otherwise when to try again.</summary>
        private Task? Resize(long bytes)
        {
            lock (budget._shares)
            {
                _place ??= budget._shares.AddLast(this);
                if (bytes > Bytes && budget._used - Bytes + bytes > budget.Max && _place.Previous is not null)
                    return (budget._freed ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

                Set(bytes);
                return null;
            }
        }

        private void Set(long bytes)
        {
            if (bytes <= Bytes) Interlocked.Exchange(ref budget._freed, null)?.SetResult();
            budget._used += bytes - Bytes;
            Bytes = bytes;
        }
    }
}
