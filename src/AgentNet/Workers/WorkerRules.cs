using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Definitions;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Resources;
using AgentNet.Tasks.Waits;
using AgentNet.Zones;
using Semver;

namespace AgentNet.Workers;

/// <summary>Checks what a worker says of itself. Every node keeps it in memory, so its size is limited.</summary>
internal static class WorkerRules
{
    private const int MaxCapabilities = 100;
    private const int MaxTags = 50;
    private const int MaxTasks = 1000;
    private const int MaxDescriptorBytes = 1 << 20;
    private const int MaxMemoryBytes = 1 << 20;
    private const int MaxSignals = 100;
    private const long MinHealthIntervalMs = 1000;
    private const long MaxHealthMs = 24 * 60 * 60 * 1000;
    private static readonly TimeSpan LongestAbsence = TimeSpan.FromDays(30);

    public static void Check(string id, AgentDescriptor worker)
    {
        if (!Names.IsValid(id) || AgentId.PoolOf(id) == "" || id.EndsWith('-'))
            throw Invalid($"'{id}' is not a worker id. Write it like shouter-1, with up to 100 letters, digits, '.', '_' and '-'. Workers with the same name share its tasks.");
        if (worker.Capabilities.Count is 0 or > MaxCapabilities)
            throw Invalid($"{id} offers {worker.Capabilities.Count} capabilities. Name 1 to {MaxCapabilities}.");
        if (worker.Capabilities.GroupBy(capability => capability.Name).FirstOrDefault(same => same.Count() > 1) is { Key: var twice })
            throw Invalid($"{id} offers the capability '{twice}' twice. Name it once.");
        if (worker.Tags.Count > MaxTags || worker.Tags.Any(tag => tag is "" or { Length: > 100 } || tag.Contains(',')))
            throw Invalid($"{id} has more than {MaxTags} tags, or one that is empty, longer than 100 characters or contains a comma.");
        if (!SemVersion.TryParse(worker.Version, out _))
            throw Invalid($"{id} has the version '{worker.Version}'. Write it like '1.2.0'.");
        if (worker.MaxConcurrency is < 1 or > MaxTasks)
            throw Invalid($"{id} has a maxConcurrency of {worker.MaxConcurrency}. Use 1 to {MaxTasks}.");
        if (worker is { HasWeight: true, Weight: < 1 or > AgentDefinition.MaxWeight })
            throw Invalid($"{id} has the weight {worker.Weight}. Use 1 to {AgentDefinition.MaxWeight}.");
        if (worker.AwayFor < 0 || worker.AwayFor > LongestAbsence.TotalMilliseconds)
            throw Invalid($"{id} would be away for {TimeSpan.FromMilliseconds(worker.AwayFor)}. Use up to {LongestAbsence.TotalDays} days, such as \"awayFor\": \"24h\".");
        if (AgentMetadata.FindProblem(worker.Metadata) is { } problem)
            throw Invalid($"{id} {problem}");
        if (worker.CalculateSize() > MaxDescriptorBytes)
            throw Invalid($"The description of {id} has {worker.CalculateSize()} bytes, but at most {MaxDescriptorBytes} are stored. Shorten its schemas.");
        foreach (var capability in worker.Capabilities) Check(capability);
    }

    public static void Check(string id, WorkerHealthCheck check)
    {
        if (!check.Address.IsAbsoluteUri || check.Address.Scheme is not ("http" or "https" or HealthProbe.Tcp))
            throw Invalid($"'{check.Address}' is not a health address. Write it like http://example.com/health, or tcp://example.com:5432 to check that a port is open.");
        if (check.Address is { Scheme: HealthProbe.Tcp, Port: < 1 })
            throw Invalid($"The health address '{check.Address}' has no port. Write it like tcp://example.com:5432.");
        if (check.IntervalMs is < MinHealthIntervalMs or > MaxHealthMs)
            throw Invalid($"{id} has a health check interval of {check.IntervalMs} ms. Use {MinHealthIntervalMs} to {MaxHealthMs}.");
        if (check.TimeoutMs is < 1 or > MaxHealthMs)
            throw Invalid($"{id} has a health check timeout of {check.TimeoutMs} ms. Use 1 to {MaxHealthMs}.");
        if (check.MaxFailures < 1)
            throw Invalid($"{id} would be unhealthy after {check.MaxFailures} failed health checks. Use 1 or more.");
    }

    public static void Check(WorkerSleep sleep)
    {
        if (sleep is { Until: null, Signals.Count: 0 })
            throw Invalid("Nothing would wake the task. Say for how long it sleeps, or which signals wake it.");
        if (sleep is { NeedsAllSignals: true, Signals.Count: 0 })
            throw Invalid("The task would wait for all signals, but none is named.");
        if (sleep.Signals.Count > MaxSignals)
            throw Invalid($"The task would wait for {sleep.Signals.Count} signals. Name up to {MaxSignals}.");
        if (sleep.Memory?.Length > MaxMemoryBytes)
            throw new AgentNetException("payload-too-large", $"The memory has {sleep.Memory?.Length} bytes, and at most {MaxMemoryBytes} are stored. Remember a reference to the data instead.");
        foreach (var signal in sleep.Signals)
        {
            if (signal.Split('/', 2) is not [var name, var key]) throw Invalid($"'{signal}' is not a signal. Write its name and key, such as payment/17.");
            SignalRules.TopicOf(name, key);
        }

        if (sleep.Signals.Distinct().Count() < sleep.Signals.Count) throw Invalid("The task would wait for the same signal twice. Name each once.");
    }

    /// <summary>Returns why a client may not use or change a worker, or null if it may.</summary>
    /// <param name="client">Empty for a client with full access.</param>
    public static Problem? FindOwnerProblem(RegisteredAgent worker, string client) => client == "" || client == worker.Client ? null : new Problem(
        "not-allowed", $"{worker.Id} belongs to {(worker.Client == "" ? "a client with full access" : $"the client '{worker.Client}'")}, and '{client}' may neither fetch its tasks nor change it. Choose another id.");

    /// <summary>Returns the region that a worker names by a tag such as "region:eu". With several such tags, it is in none of them.</summary>
    internal static string RegionOf(AgentDescriptor worker) =>
        worker.Tags.Select(tag => tag.Split(':', 2)).Where(tag => tag is ["region", _]).ToList() is [[_, var name]] && Location.IsValidName(name) ? name : "";

    private static void Check(Capability capability)
    {
        if (!Names.IsValid(capability.Name))
            throw Invalid($"'{capability.Name}' is not the name of a capability. Use up to 100 letters, digits, '.', '_' and '-'.");
        if (capability.Name == Question.Capability)
            throw Invalid($"The capability '{Question.Capability}' is reserved for questions to users. Choose another name.");
        if (capability.Needs.FirstOrDefault(need => !ResourceAmount.TryParse(need, out _)) is { } unclear)
            throw Invalid($"'{capability.Name}' needs '{unclear}'. {ResourceAmount.Advice}");
        foreach (var schema in (string[])[capability.InputSchema, capability.OutputSchema])
        {
            try
            {
                _ = new PayloadSchema(schema);
            }
            catch (Exception wrong) when (wrong is not OutOfMemoryException)
            {
                // The library throws many types of exceptions for invalid schemas.
                throw Invalid($"A schema of '{capability.Name}' is not a JSON Schema: {wrong.Message}");
            }
        }
    }

    private static AgentNetException Invalid(string message) => new("invalid-request", message);
}
