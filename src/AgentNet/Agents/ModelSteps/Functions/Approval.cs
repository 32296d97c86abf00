using AgentNet.Agents;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.ModelSteps;

/// <summary>Asks a person whether a call may run.</summary>
internal static class Approval
{
    /// <param name="call">Null if the function was not called through a known loop.</param>
    public static async Task<bool> AskAsync(TaskContext context, ModelCall? call, AIFunction function, AIFunctionArguments arguments)
    {
        var observer = call?.Run.Host?.Calls;
        if (observer is not null) await observer.BeginApprovalAsync(call!);

        // A call that waits keeps its question if an update rewords it.
        var isApproved = await (function.GetService<AddressedFunction>() is { } addressed
            ? context.ApproveAsync(addressed.To, context.TaskHistory.GetValue("question", ApprovalQuestion.Write(addressed.Question, function, arguments)))
            : AskAsync(context, function.Name, arguments, call?.Run.MemberName ?? ""));
        if (!isApproved) return false;

        call?.IsApproved = true;
        if (observer is not null) await observer.EndApprovalAsync(call!);
        return true;
    }

    public static Task<bool> AskAsync(TaskContext context, string tool, IEnumerable<KeyValuePair<string, object?>>? arguments, string member = "")
    {
        // Another agent of the pool may continue the task, and must find the same question.
        var agent = context.TaskHistory.GetValue("agent", Tenant.Current.LeaveAgent(context.AgentId));
        var call = $"{tool} {JsonSerializer.Serialize(new Dictionary<string, object?>(arguments ?? []), AgentJson.Options)}";
        return context.ApproveAsync($"{(member == "" ? agent : $"{member} of {agent}")} wants to call {call}. May it?");
    }
}
