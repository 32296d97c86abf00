using AgentNet.Common.Compatibility;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Applies a task to the tools of a run: what it may use, who approves calls, and its context as a parameter. This is idempotent.</summary>
internal readonly struct ToolRules(TaskContext context, ModelRun run)
{
    /// <summary>Returns the options for the model. It does not see refused functions, but may still call one that it knows from a document.</summary>
    public ChatOptions? Apply(ChatOptions? options)
    {
        if (run.Loop is null || options?.Tools is not { Count: > 0 } tools) return options;

        // The loop looks up the functions in these options after the answer.
        var guarded = tools.Select(Guard).ToList();
        guarded.AddRange(RenamedFunction.CreateAliases(guarded, context.TaskHistory));
        if (!guarded.SequenceEqual(tools) && run.Owns(options)) options.Tools = guarded;

        var sent = options.Clone();
        sent.Tools = guarded.FindAll(tool => tool is not RenamedFunction.Alias
            && tool.GetService<RefusedFunction>() is null && tool.GetService<RemovedFunction>() is null);
        return sent;
    }

    public AITool Guard(AITool tool)
    {
        if (tool is RenamedFunction.Alias) return tool;
        var bound = Bind(tool);
        return bound is AIFunction function && AsksPerson(function) ? new ApprovedFunction(function, context) : bound;
    }

    /// <summary>Prepares a function that is about to run. The framework accepts the approval of any caller, so an addressee is still asked.</summary>
    public AITool Enforce(AITool tool) =>
        tool.GetService<AddressedFunction>() is not null && (run.Policy.IsOwnCall || context.Options.Has(Change.AddresseeIsAlwaysAsked))
            ? Guard(tool)
            : Bind(tool);

    /// <summary>Does all but approvals, which the framework has seen to if a function gets here without <see cref="Guard"/>.</summary>
    public AITool Bind(AITool tool)
    {
        // A mere declaration, such as that of a handoff, runs nothing.
        if (tool is AIFunctionDeclaration and not AIFunction) return tool;
        if (tool.GetService<RefusedFunction>() is not null || tool.GetService<FittedFunction>() is not null) return tool;

        var capability = tool.GetService<NetworkFunction>()?.Capability;
        var name = capability ?? tool.Name;
        return !(capability is null ? context.MayUse(name) : context.MayCall(capability)) ? new RefusedFunction(tool.Name, name, context)
            : tool is AIFunction function ? ContextFunction.Bind(function, context)
            : tool;
    }

    /// <summary>Otherwise the framework returns a request for approval: to the agent's own rules, or to the class that runs the agent.</summary>
    private bool AsksPerson(AIFunction function) => function.GetService<ApprovalRequiredAIFunction>() is not null
        && (function.GetService<AddressedFunction>() is not null
            || run is { Policy: { IsHosted: true, IsOwnCall: false }, Member: not { HasApprovalRules: true } });
}
