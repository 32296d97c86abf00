using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using AgentNet.Agents;
using AgentNet.AI.Requests;
using AgentNet.Models.Callers;
using AgentNet.Models.Updates;
using AgentNet.Models.Workflows;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Teams;

/// <summary>
/// Finds the agents inside an agent or a workflow, and makes their clients durable. The framework does not list them, so this reads the fields of its
/// objects, whatever their names are. Of the program's own objects, it reads only agents, executors, providers and what delegates have captured.
/// </summary>
internal sealed class TeamMembers
{
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    // The framework's objects are far smaller. This bounds the cost of a large list that a function has captured.
    private const int MaxItems = 1000;

    private static readonly ConditionalWeakTable<object, TeamMembers> Known = [];
    private static readonly ConcurrentDictionary<Type, FieldInfo[]> Fields = [];

    private readonly OrderedDictionary<string, AIAgent> _byName = [];
    private readonly Dictionary<AIAgent, Member> _members = new(ReferenceEqualityComparer.Instance);

    private TeamMembers(object root)
    {
        List<string> graphs = [];
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        Queue<(object Value, Place Place)> open = new([(root, default)]);
        while (open.TryDequeue(out var next))
        {
            if (!seen.Add(next.Value)) continue;
            if (next.Value is AIAgent agent and not DelegatingAIAgent) Add(agent, next.Place);
            if (next.Value is not ChatClientAgent) WrapClients(next.Value);
            if (next.Value is Workflow workflow) Workflows.Add(DurableWorkflow.Of(workflow));
            if (next is (Workflow, { IsInFunction: false })) graphs.Add(Workflows[^1].DescribeGraph());

            var inside = next.Place.Enter(next.Value);
            foreach (var part in PartsOf(next.Value).OfType<object>()) open.Enqueue((part, inside));
        }

        if (graphs.Count > 0 || Direct.Exists(member => member.IsKeyed))
            Shape = Fingerprint.Of(graphs.Concat(Direct.Select(Describe).Order(StringComparer.Ordinal)).ToList());
        else if (Direct is [{ Agent: var only }])
            _members[only] = _members[only] with { IsAlone = true };

        string Describe(DirectMember member) => $"{member.Name} {member.IsKeyed} {_members[member.Agent].HasApprovalRules}";
    }

    /// <summary>All agents without the layers around them, including the outermost one, by names that are the same in each process.</summary>
    public IReadOnlyDictionary<string, AIAgent> ByName => _byName;

    /// <summary>The agents that take part in the conversation, without workflows and the agents inside functions.</summary>
    public List<DirectMember> Direct { get; } = [];

    /// <summary>A hash of these members and of the edges between them. Empty for a single agent.</summary>
    public string Shape { get; } = "";

    /// <summary>The program's own providers, executors and agents that have a client which is not durable.</summary>
    public HashSet<Type> OwnersOfPlainClients { get; } = [];

    /// <summary>All workflows, the outermost first.</summary>
    public List<DurableWorkflow> Workflows { get; } = [];

    public static TeamMembers Of(object agentOrWorkflow) => Known.GetValue(agentOrWorkflow, root => new TeamMembers(root));

    public Member? Find(AIAgent agent) => _members.GetValueOrDefault(agent);

    /// <summary>Returns the member that has this name, or else has had it.</summary>
    public DirectMember? FindDirect(string name) =>
        Direct.Find(member => member.Name == name) ?? Direct.Find(member => _members[member.Agent].FormerNames.Contains(name));

    /// <inheritdoc cref="IModelHost.HasLocalMember"/>
    public bool HasLocal(string name) =>
        _members.Any(member => member.Key is not NetworkAgent && (member.Value.Name == name || member.Value.FormerNames.Contains(name)));

    private static IEnumerable<object?> PartsOf(object value) => value switch
    {
        Workflow workflow => DurableWorkflow.Of(workflow).Bindings,
        Delegate code => [code.Target],
        IDictionary map when IsPlainCollection(value) => Copy(map.Values),
        IEnumerable items when IsPlainCollection(value) => Copy(items),
        _ => Fields.GetOrAdd(value.GetType(), FieldsOf).Select(field => field.GetValue(value)),
    };

    /// <summary>Enumerating any other collection may run code of the program.</summary>
    private static bool IsPlainCollection(object value) => value is object[]
        || (value.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() is var kind
            && (kind == typeof(List<>) || kind == typeof(HashSet<>) || kind == typeof(Dictionary<,>)));

    private static List<object?> Copy(IEnumerable items)
    {
        try
        {
            return [.. items.Cast<object?>().Take(MaxItems)];
        }
        catch (InvalidOperationException)
        {
            // Another thread is changing it, so it holds data and not members.
            return [];
        }
    }

    private static FieldInfo[] FieldsOf(Type type)
    {
        List<FieldInfo> fields = [];
        for (var level = MayHoldMembers(type) ? type : null; level is not null; level = level.BaseType)
            fields.AddRange(level.GetFields(OwnFields).OrderBy(field => field.MetadataToken));
        return [.. fields.Where(field => !field.FieldType.IsPrimitive && field.FieldType != typeof(string))];
    }

    private static bool MayHoldMembers(Type type) => !type.IsAssignableTo(typeof(IChatClient)) && !type.IsAssignableTo(typeof(AgentSession))
        && (FrameworkInternals.IsOfFramework(type) || type.IsDefined(typeof(CompilerGeneratedAttribute)) || type == typeof(ChatOptions)
            || type.IsAssignableTo(typeof(AIAgent)) || type.IsAssignableTo(typeof(Executor)) || type.IsAssignableTo(typeof(AIFunction))
            || type.IsAssignableTo(typeof(AIContextProvider)) || type.IsAssignableTo(typeof(IChatReducer)));

    private void Add(AIAgent agent, Place place)
    {
        var usual = agent.Name ?? (agent.GetService<WorkflowAgentMetadata>() is null ? "agent" : "team");
        var name = usual;
        for (var count = 2; !_byName.TryAdd(name, agent); count++) name = $"{usual} #{count}";
        // A layer may also hold an agent that it does not wrap, such as a judge.
        var layered = place.Layers is { } layers && layers.GetService(agent.GetType()) == agent ? layers : agent;
        _members[agent] = new Member(name, place.HasApprovalRules, place.IsInWorkflow) { FormerNames = RenamedAgent.FormerNamesOf(layered) };
        if (!place.IsInFunction && agent.GetService<WorkflowAgentMetadata>() is null) Direct.Add(new DirectMember(name, agent, layered));
        if (agent is ChatClientAgent { ChatClient: var client }) DurableChatClient.InsertInto(client);
    }

    /// <summary>Wraps the clients with which the framework summarizes or judges. Objects of the program stay as they are, since it may cast theirs.</summary>
    private void WrapClients(object owner)
    {
        var type = owner.GetType();
        foreach (var field in Fields.GetOrAdd(type, FieldsOf).Where(field => field.FieldType == typeof(IChatClient)))
        {
            if (field.GetValue(owner) is not IChatClient client || client.GetService<DurableChatClient>() is not null) continue;

            if (FrameworkInternals.IsOfFramework(type) || owner is SummarizingChatReducer) field.SetValue(owner, client.AsDurable());
            else if (!type.IsDefined(typeof(CompilerGeneratedAttribute))) OwnersOfPlainClients.Add(type);
        }
    }

    /// <param name="IsInWorkflow">Whether only code of the framework lies between a workflow and here.</param>
    /// <param name="Layers">The outermost layer around the next agent.</param>
    private readonly record struct Place(bool HasApprovalRules, bool IsInWorkflow, bool IsInFunction = false, AIAgent? Layers = null)
    {
        public Place Enter(object owner) => Pass(owner) with
        {
            Layers = owner switch { DelegatingAIAgent layer => Layers ?? layer, AIAgent or AIFunction => null, _ => Layers },
        };

        private Place Pass(object owner) => owner switch
        {
            AIFunction => new(HasApprovalRules: false, IsInWorkflow: false, IsInFunction: true),
            Workflow => this with { IsInWorkflow = true },
            ToolApprovalAgent => this with { HasApprovalRules = true },
            OpenTelemetryAgent or LoggingAgent or RenamedAgent or DurableAgent => this,
            Delegate code when FrameworkInternals.IsOfFramework(code.Method.DeclaringType ?? typeof(object)) => this,
            AIAgent or Delegate => this with { IsInWorkflow = false },
            Executor when !FrameworkInternals.IsOfFramework(owner.GetType()) => this with { IsInWorkflow = false },
            _ => this,
        };
    }
}

/// <param name="Layered">The agent with its middleware.</param>
internal sealed record DirectMember(string Name, AIAgent Agent, AIAgent Layered)
{
    public bool IsKeyed => Agent is NetworkAgent;
}
