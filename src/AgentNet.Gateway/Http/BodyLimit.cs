using AgentNet.Common;

namespace AgentNet.Gateway.Http;

/// <summary>Limits the bytes of the requests that a node reads at the same time, see <see cref="GatewayOptions.MaxBytesInFlight"/>.</summary>
internal sealed class BodyLimit(GatewayOptions options)
{
    // Kestrel receives this much of a request that waits.
    private const int BytesOfWaiting = 1 << 20;
    private const int MinWaiting = 4;

    private int _waiting;

    // A request takes several times its size until it is stored.
    public ByteBudget Budget { get; } = new(options.MaxBytesInFlight ?? Heap.Bytes / 16);

    public void Apply(IEndpointConventionBuilder endpoints) => endpoints.Finally(endpoint =>
    {
        if (endpoint.Metadata.OfType<Exemption>().Any()) return;

        var next = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = http => LimitedBody.RunAsync(http, this, next);
    });

    /// <summary>Counts a request that waits for memory, until <see cref="EndWait"/>. Returns false if too many wait already.</summary>
    public bool TryBeginWait()
    {
        if (Interlocked.Increment(ref _waiting) <= Math.Max(MinWaiting, Budget.Max / BytesOfWaiting)) return true;

        EndWait();
        return false;
    }

    public void EndWait() => Interlocked.Decrement(ref _waiting);

    /// <summary>Marks the endpoints by which accepted work goes on, for which other requests may be waiting.</summary>
    public sealed class Exemption;
}
