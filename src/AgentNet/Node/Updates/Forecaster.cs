using AgentNet.Agents;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using AgentNet.Versions;
using AgentNet.Workflows;

namespace AgentNet.Node.Updates;

/// <summary>Finds the agent that would get a task or a thread after the update, and replays what has a history.</summary>
internal sealed class Forecaster(
    ILiveNetwork network,
    AgentCatalog catalog,
    AgentRegistry registry,
    DescriptorStore descriptors,
    HistoryStore histories,
    PayloadStore payloads,
    DryRunner runner,
    MemoryCheck memory,
    AgentNetOptions options)
{
    // Above the numbers of all real tasks, which are the positions in a transcript.
    private long _lastNumber = long.MaxValue / 2;
    private List<RegisteredAgent> _earlier = [];
    private List<string> _poolIds = [];

    /// <summary>Fills the registry as it will be: with the agents of this build, and those that other programs have today.</summary>
    public async Task LoadAsync()
    {
        var stored = await network.ReadRegistryAsync();
        _earlier = [.. stored.Where(agent => agent.Service == options.Service && !agent.IsWorker).DistinctBy(agent => (agent.Name, agent.DescriptorHash))];
        if (_earlier.Count == 0)
        {
            var services = string.Join(", ", stored.Where(agent => !agent.IsWorker).Select(agent => agent.Service).Distinct().Order().DefaultIfEmpty("none"));
            throw new AgentNetException(
                UpdateCheck.Failed,
                $"The store knows no program '{options.Service}'. Its programs: {services}. Check AgentNet:Service, and the settings of the store.");
        }

        _poolIds = [.. stored.Where(agent => agent.Service == options.Service && !agent.IsWorker).Select(agent => agent.Id).Distinct()];
        registry.StandAlone();
        foreach (var other in stored.Where(agent => agent.Service != options.Service || agent.IsWorker)) registry.Publish(other);
        foreach (var agent in catalog.Agents)
        {
            descriptors.Keep(agent.Descriptor);
            registry.Publish(agent.FirstId, agent, AgentStatus.Active, poolSize: 1);
        }
    }

    /// <summary>Whether the conversation is one of this program. That of a keyed member whose agent is gone is no thread of a person.</summary>
    public bool IsOwnThread(string id) => catalog.Find(id) is not null
        || (!id.Contains(ConversationRow.MemberInfix, StringComparison.Ordinal) && HasLost(agent => agent.Name == AgentId.PoolOf(id)));

    /// <summary>Returns null for a task of another program.</summary>
    public async Task<Verdict?> CheckTaskAsync(TaskInfo task, Action idle, CancellationToken cancellationToken)
    {
        var request = task.Request;
        var verdict = new Verdict(request.Id, IsThread: false, request.Capability, Forecast.GoesOn);
        if (ProgramVersion.Keeping(task) is { } keeper && keeper.Version != options.Version)
            return keeper.Service == options.Service ? verdict.As(Forecast.Kept, $"It needs a node of version {keeper.Version} until it ends.") : null;

        var lastId = task.Attempts.LastOrDefault()?.AgentId ?? "";
        var able = catalog.Agents.Where(agent => IsAddressed(request, agent.Name) && Takes(agent, request)).ToList();
        if ((able.Find(agent => agent.Name == AgentId.PoolOf(lastId)) ?? able.FirstOrDefault()) is not { } chosen) return CheckOrphan(verdict, task);
        if (chosen.Find(request.Capability) is not { } capability) return verdict;

        var agentId = AgentId.IsConversation(request.Agent) ? chosen.Name + request.Agent[request.Agent.IndexOf('@')..]
            : AgentId.PoolOf(lastId) == chosen.Name ? lastId
            : chosen.FirstId;
        if (request.Capability == RunWorkflow.Capability) return await CheckWorkflowAsync(verdict, request, cancellationToken);
        if (task.IsUndoing || request.TakesBack)
            return verdict.As(task.IsHeld ? Forecast.StillHeld : Forecast.Unknown, "The task undoes its work, and a check runs no undos.");

        var stored = task.AttemptCount > 0 && capability.TakesContext ? await histories.ReadAsync(request.Id, cancellationToken) : null;
        if (stored is { Operations.Count: 0, IsEmpty: false, Round: null } && task.AsleepSince > 0)
            return verdict.As(Forecast.Unknown, "The task has fallen asleep in a release that stored no history.");
        if (stored is not { IsEmpty: false } && request.RetryOf.Count > 0 && capability.TakesContext)
            return verdict.As(Forecast.Unknown, "The task continues a failed one, and has not begun. Check again once it has.");
        if (stored is not null && StopsInTime(task, stored, capability)) return await runner.RunAsync(verdict, task, agentId, idle, cancellationToken);

        return await FindInputProblemAsync(request, stored, capability, cancellationToken) is not { } problem ? verdict
            : stored is { IsEmpty: false } ? await runner.RunAsync(verdict, task, agentId, idle, cancellationToken)
            : verdict.As(Forecast.Fails, $"The input no longer fits '{request.Capability}': {problem}", "schema-violation");
    }

    /// <summary>Opens the session of a thread, as its next message would.</summary>
    public async Task<Verdict> CheckThreadAsync(string id, Action idle, CancellationToken cancellationToken)
    {
        var verdict = new Verdict(id, IsThread: true, AgentId.PoolOf(id), Forecast.GoesOn);
        if (catalog.Find(id) is not { } agent) return verdict.As(Forecast.Stranded, $"This build has no agent '{verdict.Name}'.", "unknown-agent");

        var state = await network.ReadAgentAsync(id);
        var ofMemory = await memory.CheckAsync(verdict, agent, state, cancellationToken);

        // The method of a class would take the message for a real one.
        if (agent.Descriptor.Capabilities.FirstOrDefault(capability => capability.TakesMessages) is not { } chat)
        {
            return state.History is [.., { Session: not null }]
                ? ofMemory.OrWorse(verdict.AsUnexamined("Its class reads context.Session as it likes, and does not run in a check."))
                : ofMemory;
        }

        var number = Interlocked.Increment(ref _lastNumber);
        var request = new TaskRequest
        {
            Id = TenantId.Add(TenantId.TenantOf(id), $"check-{number}"), Capability = chat.Name, Agent = id, Input = ChatInput.Of("Hello").ToPayload(),
        };
        var next = new TaskInfo { Request = request, Number = number, State = TaskState.InProgress };
        return ofMemory.OrWorse(await runner.RunAsync(verdict, next, id, idle, cancellationToken));
    }

    /// <summary>Checks the agents of pools that remember anything.</summary>
    public async Task<List<Verdict>> CheckMemoriesAsync(CancellationToken cancellationToken)
    {
        List<Verdict> verdicts = [];
        foreach (var id in _poolIds)
        {
            if (catalog.Find(id) is not { } agent || await network.ReadAgentAsync(id) is var state && !MemoryCheck.HasValues(state)) continue;

            var verdict = new Verdict(id, IsThread: false, agent.Name, Forecast.GoesOn) { Kind = Verdict.Memory };
            verdicts.Add(await memory.CheckAsync(verdict, agent, state, cancellationToken));
        }

        return verdicts;
    }

    public bool HasLost(string capability) => HasLost(agent => agent.Capabilities.Contains(capability));

    public async Task<bool> HasInputChangedAsync(string capability, string schema, CancellationToken cancellationToken)
    {
        foreach (var agent in _earlier.Where(agent => agent.Capabilities.Contains(capability)))
            if ((await descriptors.GetInputSchemaAsync(agent, capability, cancellationToken)).Text != schema) return true;
        return false;
    }

    private static bool IsAddressed(TaskRequest request, string pool) =>
        request.Agent is "" or ['@', ..] || request.Agent == pool || AgentId.PoolOf(request.Agent) == pool;

    private static bool Takes(AgentDefinition agent, TaskRequest request) =>
        (DurableMessage.IsForHandler(request) ? agent.FindHandler(DurableMessage.Read(request).Type) : agent.Find(request.Capability)) is not null;

    /// <summary>
    /// Whether a replay has a place at which it stops. A method without one would run to its end, with all the effects that it has outside of steps.
    /// </summary>
    private static bool StopsInTime(TaskInfo task, StoredHistory stored, CapabilityMethod capability) => !stored.IsEmpty
        && (capability.Files is not null || stored.Order.Any() || task.ModelWait is not null || (task.AsleepSince > 0 && stored.Operations.Count > 0));

    private bool HasLost(Func<RegisteredAgent, bool> fits) => _earlier.Exists(agent => fits(agent)) && !registry.View.Agents.Any(fits);

    private Verdict? CheckOrphan(Verdict verdict, TaskInfo task)
    {
        var request = task.Request;
        if (DurableMessage.IsForHandler(request))
        {
            return _earlier.Exists(agent => IsAddressed(request, agent.Name))
                ? verdict.As(Forecast.Stranded, $"This build has no handler for the message '{request.Name}' at its receiver.", "unknown-message")
                : null;
        }

        if (!HasLost(agent => IsAddressed(request, agent.Name) && agent.Capabilities.Contains(request.Capability))) return null;

        var isMember = request.ParentId != "" && ChatInput.Is(request.Input) && AgentId.IsConversation(request.Agent);
        return isMember && task.Undo is null or { Pool: "" }
            ? verdict.As(
                Forecast.Unknown, "This keyed member has no agent any more. Its team finishes its call if a member has the tool, and is held otherwise.")
            : verdict.As(
                Forecast.Stranded, $"No agent of this build would take it. Keep '{request.Capability}' until its tasks have ended.", "unknown-capability");
    }

    /// <summary>The library runs a workflow, so only the capabilities of its stages can change.</summary>
    private async Task<Verdict> CheckWorkflowAsync(Verdict verdict, TaskRequest request, CancellationToken cancellationToken)
    {
        var run = await payloads.ReadAsync<RunWorkflow>(request.Input, cancellationToken);
        var needed = WorkflowFile.Parse(run!.Workflow.ToJsonString(AgentJson.Options), "workflow").Capabilities;
        return needed.FirstOrDefault(HasLost) is { } lost
            ? verdict.As(Forecast.Stranded, $"A stage of the workflow needs '{lost}', which this build does not offer.", "unknown-capability")
            : verdict;
    }

    private async Task<string?> FindInputProblemAsync(
        TaskRequest request, StoredHistory? stored, CapabilityMethod capability, CancellationToken cancellationToken)
    {
        if (stored?.Round is { } round) return capability.FindInputProblem(round.Input.Memory);

        // Such an input is complete only when the tasks that it refers to have ended.
        if (request.UsesResults) return null;

        var input = await payloads.ReadAsync(request.Input, cancellationToken);
        return capability.FindInputProblem(ChatInput.Is(request.Input) ? ChatInput.Read(input).ToInput(capability.InputSchema.Text) : input);
    }
}
