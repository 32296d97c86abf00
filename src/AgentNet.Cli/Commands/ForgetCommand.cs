using System.CommandLine;
using AgentNet.Gateway.Agents;

namespace AgentNet.Cli.Commands;

internal static class ForgetCommand
{
    public static CliCommand Create()
    {
        var conversation = new Argument<string>("CONVERSATION") { Description = "The conversation, such as writer@alice: an agent and the name of a person" };
        var command = new CliCommand("forget", "Deletes a conversation with its tasks, and lists what remains", "agentnet forget writer@alice") { conversation };
        command.SetAction(async context =>
        {
            var forgotten = await context.PostAsync<ForgottenResource>($"/v1/agents/{context.GetId(conversation)}/forget");
            context.Print(forgotten, Describe(forgotten));
        });
        return command;
    }

    private static string Describe(ForgottenResource forgotten)
    {
        var (id, turns, tasks) = (forgotten.AgentId, forgotten.Turns, forgotten.Tasks);
        var deleted = turns + tasks == 0 ? $"There is no conversation {id}." : $"Deleted {id}, with {turns} {(turns == 1 ? "turn" : "turns")} and all its tasks.";
        var remains = forgotten.Remains ?? ["Its name in events, its text in the files of the store, and backups. Update the nodes to remove more."];

        // A repeated request deletes nothing, and may still have left something in the files.
        return $"{deleted} {(turns + tasks == 0 ? "If there was one, this" : "This")} may remain:{string.Concat(remains.Select(place => $"\n  {place}"))}";
    }
}
