using System.Collections.Concurrent;
using AgentNet.Tasks.Inputs;

namespace AgentNet.Models.Callers;

/// <summary>Tries the factory until it has made each tool that a call site passes. A mistake in it would otherwise show only after a crash or a wait.</summary>
internal sealed class FactoryCheck(DurableService service)
{
    // A call site may make up new names without end.
    private const int MaxTools = 1000;

    private readonly ConcurrentDictionary<string, bool> _made = [];

    /// <summary>Returns the tools of the factory, with their guards. Null if it need not be tried. Throws what the factory throws.</summary>
    /// <param name="scope">The services of the caller. Null if it has none, so that the factory might fail only here.</param>
    public OrderedDictionary<string, string[]>? Try(CallerInput.OwnCall call, IServiceProvider? scope)
    {
        var wanted = call.Tools.Select(tool => $"{tool.Key} {string.Join(' ', tool.Value)}").ToList();
        if (service.Tools is null || scope is null || wanted.TrueForAll(_made.ContainsKey)) return null;

        var tools = CallSite.DescribeTools(service.Tools(scope));
        if (CallSite.FindLack(call, service, tools) is null && _made.Count < MaxTools) wanted.ForEach(tool => _made[tool] = true);
        return tools;
    }
}
