using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using AgentNet.AI.Requests;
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
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        Queue<(object Value, Place Place)> open = new([(root, default)]);
        while (open.TryDequeue(out var next))
        {
            if (!seen.Add(next.Value)) continue;
            if (next.Value is AIAgent agent and not DelegatingAIAgent) Add(agent, next.Place);
            if (next.Value is not ChatClientAgent) WrapClients(next.Value);
            if (next.Value is Workflow workflow) Workflows.Add(DurableWorkflow.Of(workflow));

            var inside = next.Place.Enter(next.Value);
            foreach (var part in PartsOf(next.Value).OfType<object>()) open.Enqueue((part, inside));
        }
    }

    /// <summary>All agents without the layers around them, including the outermost one, by names that are the same in each process.</summary>
    public IReadOnlyDictionary<string, AIAgent> ByName => _byName;

    /// <summary>The program's own providers, executors and agents that have a client which is not durable.</summary>
    public HashSet<Type> OwnersOfPlainClients { get; } = [];

    /// <summary>All workflows, the outermost first.</summary>
    public List<DurableWorkflow> Workflows { get; } = [];

    public static TeamMembers Of(object agentOrWorkflow) => Known.GetValue(agentOrWorkflow, root => new TeamMembers(root));

    public Member? Find(AIAgent agent) => _members.GetValueOrDefault(agent);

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
        _members[agent] = new Member(name, place.HasApprovalRules, place.IsInWorkflow);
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
    private readonly record struct Place(bool HasApprovalRules, bool IsInWorkflow)
    {
        public Place Enter(object owner) => owner switch
        {
            AIFunction => default,
            Workflow => this with { IsInWorkflow = true },
            ToolApprovalAgent => this with { HasApprovalRules = true },
            OpenTelemetryAgent or LoggingAgent => this,
            Delegate code when FrameworkInternals.IsOfFramework(code.Method.DeclaringType ?? typeof(object)) => this,
            AIAgent or Delegate => this with { IsInWorkflow = false },
            Executor when !FrameworkInternals.IsOfFramework(owner.GetType()) => this with { IsInWorkflow = false },
            _ => this,
        };
    }
}
