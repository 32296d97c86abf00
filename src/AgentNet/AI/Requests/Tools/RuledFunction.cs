using AgentNet.Agents.Contexts.CallRules;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// A function with a rule of its own. The chain of a tool call applies that rule together with all others. If a call comes
/// another way, the function applies the rules itself, and cannot wait for a person.
/// </summary>
internal sealed class RuledFunction : DelegatingAIFunction
{
    // The outermost layer whose rule, like those below it, has been applied to the running call.
    private static readonly AsyncLocal<RuledFunction?> Judged = new();

    private readonly CallRule[] _rules;

    public RuledFunction(AIFunction function, CallRule rule)
        : base(function) => _rules = [.. RulesOf(function), rule];

    public static CallRule[] RulesOf(AIFunction function) => function.GetService<RuledFunction>()?._rules ?? [];

    /// <summary>Lets the next call of a function pass. That of a capability is judged with its sub-task, without attached rules.</summary>
    public static void NoteJudged(AIFunction function) =>
        Judged.Value = function.GetService<RuledFunction>() is { } ruled && function.GetService<NetworkFunction>() is null ? ruled : null;

    protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        if (Judged.Value != this) await JudgeAsync(arguments);

        Judged.Value = InnerFunction.GetService<RuledFunction>();
        return await base.InvokeCoreAsync(arguments, cancellationToken);
    }

    private async Task JudgeAsync(AIFunctionArguments arguments)
    {
        var work = AgentContext.Ambient ?? throw new AgentNetException(
            UnrecordedCalls.Unsupported, $"The function {Name} has a call rule, which needs a task. Add its agent with AddAgent, or run it in a capability.");
        if (work is TaskContext { TaskHistory.Undoer: not null }) return;

        if (await work.FindObjectionAsync(Name, FunctionRules.ToJson(this, arguments), member: null, _rules) is { } verdict)
            throw AgentContext.RefusalOf(verdict, "give the function itself to an added agent as a tool");
    }
}
