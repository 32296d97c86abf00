using System.CommandLine;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Gateway.Messaging;
using AgentNet.Messages;

namespace AgentNet.Cli.Commands;

internal static class SendCommand
{
    private const int MostSeconds = 365 * 24 * 60 * 60;

    public static CliCommand Create()
    {
        var agent = new Argument<string>("AGENT") { Description = "The recipient: an agent such as writer-1, any agent of a pool such as writer, or a thread; leave it out with --tag and --group" };
        var type = new Argument<string?>("TYPE") { Description = "The type of the message, or a capability of the agent", Arity = ArgumentArity.ZeroOrOne };
        var input = JsonInput.CreateArgument();
        var tag = new Option<string?>("--tag") { HelpName = "TAG", Description = "Send to all agents with this tag, without waiting for replies" };
        var group = new Option<string?>("--group") { HelpName = "GROUP", Description = "Send to all members of a group" };
        var timeout = new Option<double?>("--timeout")
        {
            HelpName = "SECONDS",
            Description = "How long the message is valid, and how long to wait for the reply (default 30; with --durable 7 days)",
            CustomParser = Number.Between(0.001, MostSeconds),
        };
        var sender = new Option<string?>("--from") { HelpName = "AGENT", Description = "The sender, for the agent to read" };
        var priority = new Option<int?>("--priority") { HelpName = "N", Description = "0 to 10, larger first when the agent is busy with tasks (default 5)", CustomParser = Number.Between(0, 10) };
        var correlation = new Option<string?>("--correlation") { HelpName = "ID", Description = "The exchange that the message belongs to, for the agent to read" };
        var replyTo = new Option<string?>("--reply-to") { HelpName = "AGENT", Description = "The agent that gets the reply, as a message TYPE_reply" };
        var kind = new Option<MessageKind?>("--kind") { HelpName = "KIND", Description = "command, query, response or broadcast (default query)" };
        var durable = new Option<bool>("--durable") { Description = "Store the message instead of waiting for a reply; it is handled at least once, in order" };
        var id = new Option<string?>("--id") { HelpName = "ID", Description = "The id of a durable message; repeating the command with it sends once" };
        var command = new CliCommand(
            "send", "Sends a message to an agent, and prints the reply; --durable stores it instead", "agentnet send calculator calculate expression=\"6*7\"")
        {
            agent, type, input, tag, group, timeout, sender, priority, correlation, replyTo, kind, durable, id,
        };
        command.SetAction(async context =>
        {
            // With a tag or a group, what is typed first is the type.
            var several = context.Get(tag) ?? context.Get(group);
            string[] words = [.. new[] { context.Get(agent), context.Get(type) }.OfType<string>(), .. context.Get(input)];
            var (recipient, content) = several is null ? (words[0], words[1..]) : ("", words);
            if ((several ?? recipient) == "") throw new AgentNetException("invalid-request", "The name of the recipient is empty.");
            if (content.Length == 0) throw new AgentNetException("invalid-request", $"The type of the message is missing. Type: agentnet send {recipient} TYPE");

            var body = await JsonInput.ReadAsync(content[1..], () => Offer.FindInputSchemaAsync(context, content[0]));
            var message = new MessageBody(content[0], recipient, body, context.Get(tag), context.Get(sender), context.Get(timeout))
            {
                Priority = context.Get(priority), CorrelationId = context.Get(correlation), ReplyTo = context.Get(replyTo), Kind = context.Get(kind),
                Id = context.Get(id),
            };
            if (context.Get(durable)) return await SendDurableAsync(context, context.Get(group), message);

            return await (context.Get(group) is { } name ? SendToGroupAsync(context, name, message) : SendAsync(context, message));
        });
        return command;
    }

    private static async Task<int> SendAsync(CommandContext context, MessageBody message)
    {
        var sent = await context.PostOnceAsync<MessageResource>("/v1/messages", message);
        if (sent.Recipients is null && message.ReplyTo is null) return PrintReply(context, sent);

        context.Print(sent, sent.Recipients is { } count ? $"Sent to {count} {(count == 1 ? "agent" : "agents")}." : $"Sent to {sent.AgentId}. The reply goes to {message.ReplyTo}.");
        return ExitCode.Done;
    }

    private static async Task<int> SendDurableAsync(CommandContext context, string? group, MessageBody body)
    {
        // With an id, the request can be repeated at another node.
        var message = body with { Durable = true, Id = body.Id ?? Guid.CreateVersion7().ToString("n") };
        if (group is not null)
        {
            var copies = await context.PostAsync<List<MessageResource>>($"/v1/groups/{Uri.EscapeDataString(group)}/messages", message);
            context.Print(copies, DescribeCopies(copies.Count));
            return ExitCode.Done;
        }

        var sent = await context.PostAsync<MessageResource>("/v1/messages", message);
        context.Print(sent, sent.Recipients is { } all ? DescribeCopies(all) : $"Stored for {sent.AgentId}. Follow it with: agentnet task {sent.Id}");
        return ExitCode.Done;

        string DescribeCopies(int count) =>
            $"Stored for {count} {(count == 1 ? "agent" : "agents")}. Follow it with: agentnet tasks --label .message-id={message.Id}";
    }

    private static async Task<int> SendToGroupAsync(CommandContext context, string group, MessageBody message) =>
        PrintReplies(context, await context.PostOnceAsync<List<MessageResource>>($"/v1/groups/{Uri.EscapeDataString(group)}/messages", message));

    internal static int PrintReply(CommandContext context, MessageResource reply)
    {
        if (reply.Problem is { } problem && !context.WantsJson) throw new CommandException(ExitCode.Failed, problem.Code, problem.Message);

        context.Print(reply, ReplyOf(reply));
        return reply.Problem is null ? ExitCode.Done : ExitCode.Failed;
    }

    internal static int PrintReplies(CommandContext context, List<MessageResource> replies)
    {
        context.Print(replies, () => context.PrintTable(["AGENT", "", "REPLY"], replies.Select(reply => new[]
        {
            reply.AgentId, reply.Problem is null ? "ok" : "failed", reply.Problem?.Message ?? ReplyOf(reply),
        })));
        return replies.All(reply => reply.Problem is null) ? ExitCode.Done : ExitCode.Failed;
    }

    private static string ReplyOf(MessageResource reply) => Format.Result(reply.Content is { } content ? content.Utf8.Span : []);
}
