using System.Reflection;
using AgentNet.Common;
using AgentNet.Definitions;
using AgentNet.Messages;
using AgentNet.Orchestration.Schedules;
using AgentNet.People;
using AgentNet.Resources;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Semver;

namespace AgentNet.Agents;

/// <summary>The name, capabilities and settings of an agent, read from its class or function. Mistakes in them are reported here, when the program starts.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AgentDefinition
{
    /// <summary>Limits the pool because every node keeps an entry for each agent. One agent can do many tasks at a time, see MaxConcurrency.</summary>
    public const int MaxPoolSize = 1000;

    internal const int MaxWeight = 1000;

    private readonly Dictionary<string, CapabilityMethod> _capabilities;
    private readonly Dictionary<string, CapabilityMethod> _handlers;

    private AgentDefinition(
        string name, AgentAttribute identity, string type, IEnumerable<CapabilityMethod> capabilities, IEnumerable<CapabilityMethod> handlers)
    {
        if (!Names.IsValid(name))
            throw new ArgumentException($"'{name}' is not an agent name. Use up to 100 letters, digits, '.', '_' and '-'.");
        if (!SemVersion.TryParse(identity.Version, out _))
            throw new ArgumentException($"{type} has the version '{identity.Version}'. Write it like '1.2.0'.");

        if (identity.Instances is < 1 or > MaxPoolSize)
            throw new ArgumentException($"{type} has {identity.Instances} instances. Use 1 to {MaxPoolSize}.");

        if (identity.Weight is < 1 or > MaxWeight)
            throw new ArgumentException($"{type} has the weight {identity.Weight}. Use 1 to {MaxWeight}.");

        Name = name;
        Identity = identity;
        try
        {
            _capabilities = ByName(capabilities, $"{type} has the capability");
            _handlers = ByName(handlers, $"{type} handles the message");
        }
        catch (ArgumentException wrong)
        {
            throw new ArgumentException($"The agent '{name}' cannot start: {wrong.Message}", wrong);
        }

        if (_capabilities.Count + _handlers.Count == 0)
            throw new ArgumentException($"{type} can do nothing. Give a public method [Capability(\"name\")] or [MessageHandler(\"type\")].");

        if (_capabilities.ContainsKey(Question.Capability))
            throw new ArgumentException($"{type} has the capability '{Question.Capability}', which is for users. Choose another name.");

        Descriptor = new AgentDescriptor
        {
            Name = name,
            Type = type,
            Version = identity.Version,
            Tags = { identity.Tags },
            MaxConcurrency = identity.MaxConcurrency,
            Capabilities = { _capabilities.Values.Select(capability => capability.Describe()).OrderBy(one => one.Name, StringComparer.Ordinal) },
        };
        if (identity.Weight != 1) Descriptor.Weight = identity.Weight;
        if (identity.Kind != AgentKind.Agent) Descriptor.Kind = identity.Kind;
        foreach (var entry in identity.Metadata.Order(StringComparer.Ordinal))
        {
            if (entry.Split('=', 2) is not [var key, var value] || !Descriptor.Metadata.TryAdd(key, value))
                throw new ArgumentException($"{type} has the metadata '{entry}'. Write each entry once, like 'region=eu'.");
        }

        if (AgentMetadata.FindProblem(Descriptor.Metadata) is { } problem) throw new ArgumentException($"{type} {problem}");
        DescriptorHash = Descriptor.ComputeHash();
    }

    public string Name { get; }

    public AgentAttribute Identity { get; }

    /// <summary>The description of the agent that other nodes read. It is in the store under its hash.</summary>
    public AgentDescriptor Descriptor { get; }

    public string DescriptorHash { get; }

    /// <summary>The instructions of its model, if they are known at the start.</summary>
    internal string? Instructions { get; private init; }

    /// <summary>The largest amounts that any of its capabilities needs.</summary>
    internal IReadOnlyList<ResourceAmount> Needs => field ??= ResourceAmount.Largest(_capabilities.Values.SelectMany(capability => capability.Needs));

    /// <summary>The health check of the agent; null when its class has none.</summary>
    public Func<IServiceProvider, CancellationToken, Task<HealthCheckResult>>? CheckHealth { get; private init; }

    /// <summary>The id of the first agent. It always exists, and stores the size of the pool.</summary>
    public string FirstId => $"{Name}-1";

    /// <summary>Its handlers and capabilities. A message goes to the first one with its name.</summary>
    internal IEnumerable<CapabilityMethod> Methods => _handlers.Values.Concat(_capabilities.Values);

    /// <summary>When its capabilities run by themselves.</summary>
    internal IReadOnlyList<KeyValuePair<string, Schedule>> Schedules { get; private init; } = [];

    public IEnumerable<string> IdsUpTo(int poolSize) => Enumerable.Range(1, poolSize).Select(number => $"{Name}-{number}");

    public static AgentDefinition Of<TAgent>(string? name = null)
        where TAgent : class
    {
        var type = typeof(TAgent);
        var identity = type.GetCustomAttribute<AgentAttribute>()
            ?? throw new ArgumentException($"{type.Name} is not an agent. Give it the attribute [Agent(\"name\")].");
        var create = ActivatorUtilities.CreateFactory(type, Type.EmptyTypes);
        var methods = type.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static);
        var capabilities = FindCapabilities(type, methods);
        return new AgentDefinition(
            name ?? identity.Name,
            identity,
            type.Name,
            from found in capabilities
            let capability = found.Attribute
            select new CapabilityMethod(capability.Name, capability.Description, found.Method, typeof(TaskContext), services => create(services, null))
            {
                Needs = ReadNeeds(capability),
                IsUntrusted = capability.Untrusted,
            },
            from method in methods
            let handler = method.GetCustomAttribute<MessageHandlerAttribute>()
            where handler is not null
            select new CapabilityMethod(handler.Type, "", method, typeof(MessageContext), services => create(services, null)))
        {
            CheckHealth = type.IsAssignableTo(typeof(IHealthCheck))
                ? (services, cancellationToken) => ((IHealthCheck)create(services, null)).CheckHealthAsync(new HealthCheckContext(), cancellationToken)
                : null,
            Schedules = [.. capabilities.SelectMany(found => DeclaredSchedules.Of(found.Method, found.Attribute.Name))],
        };
    }

    /// <summary>Defines an agent that consists of one function.</summary>
    public static AgentDefinition Of(string name, string capability, Delegate function, string description = "") =>
        new(name, new AgentAttribute(name), "function", [new CapabilityMethod(capability, description, function.Method, typeof(TaskContext), createAgent: null, function.Target)], []);

    /// <summary>Defines an agent with one capability of the same name, such as one that calls a language model.</summary>
    public static AgentDefinition Of(AgentAttribute identity, string description, MethodInfo method, Func<IServiceProvider, object> createAgent) =>
        Of(identity, description, method, createAgent, files: null);

    internal static AgentDefinition Of(
        AgentAttribute identity, string description, MethodInfo method, Func<IServiceProvider, object> createAgent, FileLimits? files,
        string? instructions = null) => new(
        identity.Name,
        identity,
        method.DeclaringType!.Name,
        [new CapabilityMethod(identity.Name, description, method, typeof(TaskContext), createAgent) { Files = files }],
        [])
        {
            Instructions = instructions,
        };

    public CapabilityMethod? Find(string capability) => _capabilities.GetValueOrDefault(capability);

    public CapabilityMethod? FindHandler(string messageType) => _handlers.GetValueOrDefault(messageType);

    /// <summary>A method without an attribute of its own has that of the interface that it implements.</summary>
    private static List<(MethodInfo Method, CapabilityAttribute Attribute)> FindCapabilities(Type type, MethodInfo[] methods)
    {
        var found = new List<(MethodInfo Method, CapabilityAttribute Attribute)>();
        foreach (var method in methods)
            if (ReadAttribute(method) is { } own) found.Add((method, own));
        foreach (var (method, declaration) in TypedCall.FindImplementations(type))
            if (!found.Any(known => TypedCall.AreSame(known.Method, method))) found.Add((method, ReadAttribute(declaration)!));
        return found;

        static CapabilityAttribute? ReadAttribute(MethodInfo method) =>
            method.GetCustomAttribute<CapabilityAttribute>() ?? (TypedCall.ReadCapability(method) is { } name ? new CapabilityAttribute(name) : null);
    }

    private static Dictionary<string, CapabilityMethod> ByName(IEnumerable<CapabilityMethod> methods, string what)
    {
        var byName = new Dictionary<string, CapabilityMethod>();
        foreach (var method in methods)
            if (!byName.TryAdd(method.Name, method)) throw new ArgumentException($"{what} '{method.Name}' twice.");
        return byName;
    }

    private static IReadOnlyList<ResourceAmount> ReadNeeds(CapabilityAttribute capability) =>
    [
        .. capability.Needs.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(need => ResourceAmount.TryParse(need, out var amount)
            ? amount
            : throw new ArgumentException($"The capability '{capability.Name}' needs '{need}'. {ResourceAmount.Advice}")),
    ];
}
