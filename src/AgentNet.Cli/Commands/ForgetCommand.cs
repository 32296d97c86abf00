using System.CommandLine;
using AgentNet.Agents;
using AgentNet.Gateway.Agents;

namespace AgentNet.Cli.Commands;

internal static class ForgetCommand
{
    public static CliCommand Create()
    {
        var conversation = new Argument<string>("CONVERSATION")
        {
            Description = "The thread, such as writer@alice: an agent and the name of a user", Arity = ArgumentArity.ZeroOrOne,
        };
        var person = new Option<string?>("--person") { HelpName = "ID", Description = "Deletes all threads and tasks of this user instead" };
        var tenant = new Option<string?>("--tenant") { HelpName = "NAME", Description = "The tenant of the user" };
        var command = new CliCommand("forget", "Deletes a thread or a user with all tasks, and lists what remains", "agentnet forget writer@alice")
        {
            conversation, person, tenant,
        };
        command.Validators.Add(typed =>
        {
            var hasPerson = typed.GetResult(person) is not null;
            if (hasPerson == typed.GetResult(conversation) is { Tokens.Count: > 0 }) typed.AddError("Name either a CONVERSATION or --person ID.");
            else if (!hasPerson && typed.GetResult(tenant) is not null) typed.AddError("--tenant needs --person. Name a thread as writer@acme~alice.");
        });
        command.SetAction(async context =>
        {
            if (context.Get(person) is { } id)
            {
                var result = await context.PostAsync<ForgetResult>("/v1/people/forget", new { person = id, tenant = context.Get(tenant) });
                context.Print(result, Describe(id, result));
                return;
            }

            var forgotten = await context.PostAsync<ForgottenResource>($"/v1/agents/{context.GetId(conversation)}/forget");
            context.Print(forgotten, Describe(forgotten));
        });
        return command;
    }

    private static string Describe(string person, ForgetResult result)
    {
        var deleted = result.Turns + result.Tasks == 0
            ? $"There is no task or thread of {person}. If this user had notes or OAuth tokens, those are deleted."
            : $"Deleted all tasks and threads of {person} (tasks: {result.Tasks}, turns: {result.Turns}). Their notes and OAuth tokens are gone.";
        return $"{deleted} This may remain:{string.Concat(result.Remains.Select(place => $"\n  {place}"))}";
    }

    private static string Describe(ForgottenResource forgotten)
    {
        var (id, turns, tasks) = (forgotten.AgentId, forgotten.Turns, forgotten.Tasks);
        var deleted = turns + tasks == 0 ? $"There is no thread {id}." : $"Deleted {id}, with {turns} {(turns == 1 ? "turn" : "turns")} and all its tasks.";
        var remains = forgotten.Remains ?? ["Its name in events, its text in the files of the store, and backups. Update the nodes to remove more."];

        // A repeated request deletes nothing, and may still have left something in the files.
        return $"{deleted} {(turns + tasks == 0 ? "If there was one, this" : "This")} may remain:{string.Concat(remains.Select(place => $"\n  {place}"))}";
    }
}
