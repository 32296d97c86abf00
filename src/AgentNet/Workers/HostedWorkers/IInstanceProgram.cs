using AgentNet.Messages;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>A running program of a hosted worker: a process or a container.</summary>
internal interface IInstanceProgram : IAsyncDisposable
{
    /// <summary>Whether the requests of the program cannot reach the node now, through no fault of its own.</summary>
    bool IsCutOff { get; }

    /// <summary>Adds its process or container to the report, and what limits it.</summary>
    void Describe(HostedInstance report);

    /// <summary>Waits until the program has ended, and returns why.</summary>
    Task<string> WaitForEndAsync();

    /// <summary>Asks the program to stop.</summary>
    void Terminate();

    void Kill();

    /// <summary>Ends the program if it uses more memory than it may, unless the system does this.</summary>
    void CheckMemory(IReadOnlyDictionary<int, SessionUsage> sessions);

    /// <summary>Returns what the program uses now.</summary>
    Task<SessionUsage> MeasureAsync(IReadOnlyDictionary<int, SessionUsage> sessions);
}
