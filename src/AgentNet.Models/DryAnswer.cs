using AgentNet.Agents;
using AgentNet.Models.Teams;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Models;

/// <summary>Decides how far a hosted agent runs in the check before a deployment.</summary>
internal static class DryAnswer
{
    /// <summary>The check of a thread needs only its session. An answer is replayed only if the history sees all requests of its members.</summary>
    public static Task HaltAsync(TeamMembers members, TaskContext context)
    {
        if (context.TaskHistory.DryRun is not { } dry) return Task.CompletedTask;

        var unseen = members.OwnersOfPlainClients.FirstOrDefault()?.Name ?? members.ByName.FirstOrDefault(member => member.Value is not NetworkAgent
            && member.Value.GetService<IChatClient>() is null && member.Value.GetService<WorkflowAgentMetadata>() is null).Key;
        if (unseen is not null && !dry.IsOfThread) dry.NoteRefusal($"The requests of '{unseen}' are not stored, so a replay would send them again.");
        return unseen is not null || dry.IsOfThread ? context.TaskHistory.HaltIfDryAsync("an answer") : Task.CompletedTask;
    }
}
