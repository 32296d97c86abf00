using System.CommandLine;
using System.Text;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Cli.Output;
using AgentNet.Exchanges;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Cli.Commands;

internal static class ConversationsCommand
{
    public static CliCommand Create()
    {
        var agent = new Argument<string?>("AGENT")
        {
            Description = "Only threads with this agent, such as writer; or one thread, such as writer@alice, to show its transcript",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var after = new Option<string?>("--after") { HelpName = "ID", Description = "The last thread of the previous page" };
        var before = new Option<long?>("--before") { HelpName = "POSITION", Description = "Shows the earlier page of a transcript, as its later page says" };
        var command = new CliCommand("conversations", "Lists threads with agents, or shows what was said in one", "agentnet conversations writer")
        {
            agent, after, before,
        };
        command.SetAction(async context =>
        {
            var name = context.Get(agent);
            var isOne = name is not null && AgentId.IsConversation(name);
            if (isOne ? context.Get(after) is not null : context.Get(before) is not null)
                throw new AgentNetException("invalid-request", "Use --after for a list, and --before for one thread such as writer@alice.");

            await (isOne ? ShowAsync(context, name!, context.Get(before)) : ListAsync(context, name, context.Get(after)));
        });
        return command;
    }

    private static async Task ListAsync(CommandContext context, string? agent, string? after)
    {
        var found = await context.GetAsync<List<ConversationResource>>("/v1/conversations", ("agent", agent), ("after", after));
        context.Print(found, () => context.PrintTable(["CONVERSATION", "LAST"], found.Select(one => new[] { one.Id, Format.Time(one.LastAt) })));
    }

    private static async Task ShowAsync(CommandContext context, string conversation, long? before)
    {
        var path = $"/v1/conversations/{Uri.EscapeDataString(conversation)}/transcript";
        var page = await context.GetAsync<TranscriptResource>(path, ("pageToken", before is null ? null : $"{before}"));
        var needsTasks = !context.WantsJson && page.Exchanges.Any(exchange => exchange.State != ExchangeState.Completed);
        var tasks = needsTasks ? (await context.GetAsync<TaskPageResource>("/v1/tasks", ("agent", conversation))).Tasks : [];
        context.Print(page, () =>
        {
            foreach (var exchange in page.Exchanges)
            {
                var task = tasks.FirstOrDefault(one => one.Id == exchange.TaskId);
                var state = task is null ? ExchangeServices.NameOf(exchange.State) : TaskOutput.StateOf(task);
                context.Out.WriteLine(SafeText.OfLine($"{Format.Time(exchange.SentAt)} ({state}, task {exchange.TaskId})"));
                foreach (var part in exchange.Parts) StepOutput.PrintText(context, part.Type == "text" ? part.Role : part.Type, Describe(part));
                if (task?.Problem is { } problem) StepOutput.PrintText(context, "problem", problem.Message);
                context.Out.WriteLine();
            }

            if (page.NextPageToken is { } token) context.Tell($"For earlier exchanges, add: --before {token}");
            if (page.Exchanges.Count == 0)
                context.Tell($"{conversation} has no transcript. Take its name from `agentnet conversations`: it may contain a tenant or a user.");
        });
    }

    private static string Describe(ExchangePartResource part)
    {
        string?[] words = [part.Name, part.MediaType, part.FileId, part.Text, part.Value is { } value ? Encoding.UTF8.GetString(value.Utf8.Span) : null];
        var edit = part.Proposed is { } proposed ? $"(edited by a user, from {Encoding.UTF8.GetString(proposed.Utf8.Span)})" : null;
        return string.Join(' ', words.Prepend(part.Member is null ? null : $"[{part.Member}]").Append(edit).OfType<string>());
    }
}
