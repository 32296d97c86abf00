namespace AgentNet.People;

/// <summary>
/// Carries the application's own ambient values from the code that submits a task to the code that works on it, perhaps days
/// later on another node. Add it to the services, with any lifetime. See docs/secure/caller.md.
/// </summary>
public interface ICallerCarrier
{
    /// <summary>Adds values when a task is submitted. A scoped carrier comes from the scope of the request or circuit.</summary>
    void Capture(CarriedCaller caller)
    {
    }

    /// <summary>Replaces stale claims or values before an attempt. If it throws, the attempt fails before any of its code runs.</summary>
    Task RefreshAsync(CarriedCaller caller, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Puts the values into the scoped services of an attempt, or into an <see cref="AsyncLocal{T}"/>.</summary>
    void Restore(CarriedCaller caller)
    {
    }
}
