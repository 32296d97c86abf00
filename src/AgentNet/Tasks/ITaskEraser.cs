namespace AgentNet.Tasks;

/// <summary>A part of the program that keeps content of tasks outside of the store, and erases it when they are forgotten.</summary>
internal interface ITaskEraser
{
    /// <param name="taskIds">As they are stored, with their tenants.</param>
    Task EraseAsync(IReadOnlyCollection<string> taskIds, CancellationToken cancellationToken);
}
