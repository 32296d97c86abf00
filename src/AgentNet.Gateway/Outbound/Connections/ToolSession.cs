using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>
/// Closes a connection only after its calls have ended. A node connects anew if it cannot list the tools or fetch tasks, and a call that was cut off
/// then would lose its result and run again.
/// </summary>
/// <param name="stop">Ends the wait for the calls.</param>
internal sealed class ToolSession(string name, IToolServer server, ILogger logger, CancellationToken stop) : IDisposable
{
    private readonly List<Task> _calls = [];

    public IToolServer Server => server;

    public void KeepOpenFor(Task call)
    {
        lock (_calls)
        {
            _calls.RemoveAll(earlier => earlier.IsCompleted);
            _calls.Add(call);
        }
    }

    /// <summary>Returns at once, so that a long call does not delay the next connection.</summary>
    public void Dispose()
    {
        lock (_calls) _ = CloseAfterAsync(Task.WhenAll(_calls));
    }

    private async Task CloseAfterAsync(Task calls)
    {
        await calls.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            await server.DisposeAsync();
        }
        catch (Exception failure)
        {
            if (!stop.IsCancellationRequested) logger.LogWarning("Connection {Name} could not close its previous session: {Reason}", name, failure.Message);
        }
    }
}
