using System.Collections.Concurrent;
using AgentNet.Tasks.Inputs;

namespace AgentNet.Models.Callers;

/// <summary>Tries the factory when a call site first passes a tool. A mistake in it would otherwise show only after a crash.</summary>
internal sealed class FactoryCheck(DurableService service)
{
    // A call site may make up new names without end.
    private const int MaxTools = 1000;

    private readonly ConcurrentDictionary<string, bool> _tried = [];

    /// <summary>Says what a run would lack without its caller. Null if it lacks nothing, or if all its tools have been tried.</summary>
    /// <param name="scope">The services of the caller. Null if it has none, so that the factory might fail only here.</param>
    public string? FindLack(CallerInput.OwnCall call, IServiceProvider? scope)
    {
        if (service.Tools is null || scope is null || call.Tools.Keys.All(_tried.ContainsKey) || _tried.Count >= MaxTools) return null;

        foreach (var name in call.Tools.Keys) _tried[name] = true;
        try
        {
            return CallSite.FindLack(call, service, CallSite.DescribeTools(service.Tools(scope)));
        }
        catch (Exception error)
        {
            return $"the factory in {service.FactoryCall} throws {error.GetType().Name}: {error.Message}";
        }
    }
}
