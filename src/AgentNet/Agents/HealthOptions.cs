using System.ComponentModel.DataAnnotations;

namespace AgentNet.Agents;

/// <summary>How the health of nodes and agents is checked: of agents that implement IHealthCheck, and of workers and services with a health address.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class HealthOptions
{
    /// <summary>The time between two checks of an agent.</summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "1.00:00:00")]
    public TimeSpan Interval { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>A check that takes longer has failed.</summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "1.00:00:00")]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The number of failed checks in a row after which an agent gets no tasks until a check succeeds.</summary>
    [Range(1, int.MaxValue)]
    public int MaxFailures { get; set; } = 3;

    /// <summary>How long agents stay in the registry after their program has stopped on all nodes. Until then, tasks for them wait.</summary>
    public TimeSpan ForgetAfter { get; set; } = TimeSpan.FromHours(1);

    /// <summary>How long a worker stays in the registry after its last request, unless it has said that it may be away for longer.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "36500.00:00:00")]
    public TimeSpan ForgetWorkersAfter { get; set; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Programs whose agents stay in the registry even longer, since an autoscaler starts their nodes only when they have tasks. Each is the
    /// <see cref="AgentNetOptions.Service"/> of a program. All nodes of the cluster need the same list.
    /// </summary>
    public string[] KeepServices { get; set; } = [];

    /// <summary>Whether a node that lacks the store, memory, threads or processor time leaves its work to others. See docs/deploy/sick-nodes.md.</summary>
    public bool StepAside { get; set; }
}
