using System.CommandLine;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Cli.Output;
using AgentNet.Gateway.Messaging;

namespace AgentNet.Cli.Commands;

internal static class DeadLettersCommand
{
    // The dead letter of a durable message has the id of its task. All others have short ids.
    private static readonly TaskPrefix.Kind Letters =
        new("dead letter", "unknown-dead-letter", task => task.Capability == ".message" && TaskOutput.HasFailed(task));

    public static CliCommand Create()
    {
        var page = new PageOption();
        var command = new CliCommand("deadletters", "Lists messages that no agent took and unusable events of webhooks, the newest first", "agentnet deadletters")
        {
            page, CreateResend(), CreateDelete(),
        };
        command.SetAction(async context =>
        {
            var found = await context.GetAsync<DeadLettersResource>("/v1/deadletters", ("pageToken", context.Get(page)));
            context.Print(found, () => context.PrintTable(["TIME", "ID", Column.Optional("NODE"), Column.Optional("FROM"), "TO", "TYPE", "WHY"], found.DeadLetters.Select(ToRow)));
            PageOption.SuggestNext(context, found.NextPageToken);
            if (found.SilentNodes.Count == 0) return ExitCode.Done;

            context.Tell($"{string.Join(", ", found.SilentNodes)} did not answer. Its newest dead letters may be missing.");
            return ExitCode.Failed;
        });
        return command;
    }

    private static CliCommand CreateResend()
    {
        var (id, all) = (CreateId(), new Option<bool>("--all") { Description = "Send all of them, those with the highest priority first" });
        var command = new CliCommand("resend", "Sends a dead letter again, and prints the reply; if that fails, it stays", "agentnet deadletters resend --all") { id, all };
        command.SetAction(context => ChangeAsync(context, id, all, "Resend", async path =>
        {
            if (!context.Get(all)) return SendCommand.PrintReply(context, await context.PostOnceAsync<MessageResource>($"{path}/resend", new { }));

            return SendCommand.PrintReplies(context, await context.PostOnceAsync<List<MessageResource>>($"{path}/resend", new { }));
        }));
        return command;
    }

    private static CliCommand CreateDelete()
    {
        var (id, all) = (CreateId(), new Option<bool>("--all") { Description = "Delete all of them" });
        var command = new CliCommand("delete", "Deletes a dead letter", "agentnet deadletters delete --all") { id, all };
        command.SetAction(context => ChangeAsync(context, id, all, "Delete", async path =>
        {
            var deleted = await context.SendAsync<DeletedResource>(HttpMethod.Delete, path);
            context.Print(deleted, $"Deleted {deleted.Deleted}.");
            return ExitCode.Done;
        }));
        return command;
    }

    private static Argument<string?> CreateId() => new("ID") { Description = "The dead letter, as `agentnet deadletters` lists it", Arity = ArgumentArity.ZeroOrOne };

    /// <param name="run">Gets the path of the dead letter, or of all.</param>
    private static Task<int> ChangeAsync(CommandContext context, Argument<string?> id, Option<bool> all, string verb, Func<string, Task<int>> run)
    {
        if (string.IsNullOrEmpty(context.Get(id)) != context.Get(all)) throw new AgentNetException("invalid-request", "Name one dead letter, or say --all.");
        return context.Get(all) ? run("/v1/deadletters") : TaskPrefix.RunAsync(context, id!, verb, found => run($"/v1/deadletters/{found}"), Letters);
    }

    private static string?[] ToRow(DeadLetterResource letter) =>
        [Format.Time(letter.At), letter.Id, letter.Node, letter.Sender, letter.AgentId, letter.Type, letter.Problem?.Message];
}
