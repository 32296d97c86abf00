using System.Runtime.CompilerServices;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Durable;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Models.Workflows;

/// <summary>Puts proxies before the executors and ports of a workflow. Outside of a task, the workflow runs without them.</summary>
internal sealed class DurableWorkflow
{
    private static readonly ConditionalWeakTable<Workflow, DurableWorkflow> Prepared = [];
    private static readonly Lock Preparing = new();

    private readonly Workflow _workflow;
    private readonly Dictionary<string, string> _names = [];
    private Nesting? _nesting;
    private Lease? _lease;

    private DurableWorkflow(Workflow workflow)
    {
        _workflow = workflow;
        Bindings = [.. workflow.ReflectExecutors().Values];
        var inUse = FrameworkMembers.Bindings.Call<Dictionary<string, ExecutorBinding>>(workflow);
        foreach (var binding in Bindings)
        {
            var name = Fingerprint.WithoutRandomPart(binding.Id);
            if (_names.ContainsValue(name)) name = $"{name} #{_names.Count + 1}";
            _names[binding.Id] = name;
            if (binding.RawValue is Workflow inner) Of(inner)._nesting ??= new Nesting(this, name, FrameworkMembers.Owner.GetValue(inner));
            inUse[binding.Id] = binding with { FactoryAsync = session => CreateAsync(binding, session) };
        }
    }

    /// <summary>The executors as the program has bound them.</summary>
    public IReadOnlyList<ExecutorBinding> Bindings { get; }

    private string Path => _nesting is null ? "" : $"{_nesting.Outer.Path}{_nesting.Name}/";

    public static DurableWorkflow Of(Workflow workflow)
    {
        lock (Preparing) return Prepared.GetValue(workflow, key => new DurableWorkflow(key));
    }

    /// <summary>Returns the executors and edges in a form that is the same in each process.</summary>
    public string DescribeGraph()
    {
        var edges =
            from source in _workflow.ReflectEdges().OrderBy(pair => _names[pair.Key], StringComparer.Ordinal)
            from edge in source.Value
            select $"{_names[source.Key]} {edge.Kind} {string.Join(' ', edge.Connection.SinkIds.Select(id => _names[id]))}";
        return string.Join('\n', edges.Prepend(_names[_workflow.StartExecutorId]));
    }

    public void NoteRunOf(TaskContext task)
    {
        if (!task.HasEnded && FrameworkMembers.Owner.GetValue(_workflow) is { } owner && owner != _nesting?.IdleOwner) _lease = new Lease(task, owner);
    }

    /// <summary>Frees the workflow from the run of an attempt that has ended. A task that sleeps leaves its run open, which blocks all later ones.</summary>
    /// <param name="own">An attempt that goes on, but has left its run.</param>
    public async Task ReleaseAsync(TaskContext? own = null)
    {
        if (_lease is not { } lease || !(lease.Task.HasEnded || lease.Task == own)) return;
        if (Interlocked.CompareExchange(ref _lease, null, lease) != lease) return;

        if (FrameworkMembers.Owner.GetValue(_workflow) == lease.Owner)
            await FrameworkMembers.ReleaseOwnership.Call<ValueTask>(_workflow, lease.Owner, _nesting?.IdleOwner);
    }

    /// <summary>Tells apart workflows that run as agents. The program's own code may run one several times at once, so there its input counts too.</summary>
    private static string NameTeam(TaskContext task)
    {
        if (AIAgent.CurrentRunContext is not { } run || !FrameworkMembers.IsOfFramework(run.Agent.GetType())) return "";

        var isHosted = task.Models.IsHosting && task.TaskHistory.CurrentStep is null;
        return isHosted ? $"{run.Agent.Name ?? "team"}/" : $"{run.Agent.Name ?? "team"} {Fingerprint.Of(run.RequestMessages)}/";
    }

    private async ValueTask<Executor> CreateAsync(ExecutorBinding binding, string session)
    {
        var executor = await binding.FactoryAsync!(session);

        // Without a session, the framework only asks for the types of the executor.
        if (session == "" || TaskContext.Current is not { TaskHistory: not null } task) return executor;

        // Code may outlive its task, but the run of an unfinished attempt must stop at its next step.
        if (task.HasEnded && task.Find<TaskModels>() is not { HasCompleted: false }) return executor;

        NoteRunOf(task);

        // The framework's own executors pass messages on, and run agents whose requests and functions are steps. Only the generic ones run a delegate.
        var runsOwnCode = !FrameworkMembers.IsOfFramework(executor.GetType()) || executor.GetType().IsGenericType;
        if (HandoffStart.TryWrap(executor, task) is { } start) return start;
        if (ExecutorProxy.IsBypassed.Value || !(runsOwnCode || binding is RequestPortBinding)) return executor;

        var name = TaskWorkflows.Of(task).MakeUnique($"{StepScope.NameOf(task)}executor {NameTeam(task)}{Path}{_names[binding.Id]}");
        return binding is RequestPortBinding { Port: var port }
            ? new DurablePort(executor, port, task, name)
            : new DurableExecutor(executor, isShared: binding is { IsSharedInstance: true, SupportsConcurrentSharedExecution: true }, _names, task, name);
    }

    /// <param name="IdleOwner">The owner of an inner workflow while it does not run.</param>
    private sealed record Nesting(DurableWorkflow Outer, string Name, object? IdleOwner);

    private sealed record Lease(TaskContext Task, object Owner);
}
