using AgentNet.AI.Requests.Tools;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Callers;

/// <summary>The code that a caller passes in its options. It cannot be stored, so a run without its caller gets its tools from a factory.</summary>
internal static class CallSite
{
    public const string Gone = "caller-gone";

    /// <summary>Returns the tools that are more than a declaration, each with its guards.</summary>
    public static OrderedDictionary<string, string[]> DescribeTools(IEnumerable<AITool>? tools)
    {
        OrderedDictionary<string, string[]> described = [];
        foreach (var tool in (tools ?? []).Where(tool => tool is AIFunction or not AIFunctionDeclaration)) described.TryAdd(tool.Name, GuardsOf(tool));
        return described;
    }

    /// <inheritdoc cref="CallerInput.OwnCall.CodeOption"/>
    public static string? FindCodeOption(AgentRunOptions? options) => options switch
    {
        ChatClientAgentRunOptions { ChatClientFactory: not null } => nameof(ChatClientAgentRunOptions.ChatClientFactory),
        ChatClientAgentRunOptions { ChatOptions.RawRepresentationFactory: not null } => nameof(ChatOptions.RawRepresentationFactory),
        ChatClientAgentRunOptions or null => null,
        _ => options.GetType() == typeof(AgentRunOptions) ? null : options.GetType().Name,
    };

    /// <summary>Says what a run would lack without its caller, and what to do. Null if it lacks nothing.</summary>
    /// <param name="tools">The tools that it would have.</param>
    public static string? FindLack(CallerInput.OwnCall call, DurableService? service, OrderedDictionary<string, string[]> tools)
    {
        if (call.CodeOption is { } option) return $"its option {option} is code. Set that where the agent or client is registered.";

        foreach (var (name, guards) in call.Tools)
        {
            if (!tools.TryGetValue(name, out var present)) return $"its tool '{name}' was made at the call site. Create it in {service?.FactoryCall} too.";
            if (guards.Except(present).FirstOrDefault() is { } missing) return $"the factory's tool '{name}' lacks {missing}. Guard it as the call site does.";
        }

        return null;
    }

    /// <summary>Returns the tools of the factory that the call site has passed. An update may have renamed or removed some, as those of an agent.</summary>
    /// <param name="leftOut">Gets the name of each tool that the factory lacks.</param>
    public static List<AITool> Rebuild(CallerInput.OwnCall call, DurableService? service, IServiceProvider services, Action<string> leftOut)
    {
        List<AITool> offered = call.Tools.Count == 0 ? [] : [.. service?.Tools?.Invoke(services) ?? []];
        var found = call.Tools.Keys.Select(name => (Name: name, Tool: Find(name))).ToList();
        var guards = found.Where(one => one.Tool is not null || service?.Tools is not null)
            .Select(one => KeyValuePair.Create(one.Name, one.Tool is null ? call.Tools[one.Name] : GuardsOf(one.Tool)));
        if (FindLack(call, service, new(guards)) is { } lack)
            throw new PermanentTaskException(Gone, $"The run has ended, and nothing was repeated. It cannot go on without its caller, since {lack}");

        foreach (var (name, _) in found.Where(one => one.Tool is null)) leftOut(name);
        return [.. found.Select(one => one.Tool).OfType<AITool>().Distinct()];

        AITool? Find(string name) => offered.Find(tool => tool.Name == name) ?? offered.Find(tool => RenamedFunction.FormerNamesOf(tool).Contains(name));
    }

    private static string[] GuardsOf(AITool tool) =>
    [
        .. new[]
        {
            tool.GetService<AddressedFunction>() is { } addressed ? $"ApprovedBy({addressed.To})" : null,
            tool.GetService<ApprovalRequiredAIFunction>() is null ? null : nameof(ApprovalRequiredAIFunction),
            tool.GetService<RuledFunction>() is null ? null : nameof(FunctionGuard.WithCallRule),
            tool.GetService<UndoableFunction>() is null ? null : nameof(FunctionUndo.WithUndo),
            FunctionTrust.IsUntrusted(tool) ? nameof(FunctionTrust.Untrusted) : null,
        }.OfType<string>(),
    ];
}
