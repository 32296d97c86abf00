using System.CommandLine;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Gateway;
using AgentNet.Gateway.Agents;

namespace AgentNet.Cli.Commands;

/// <summary>Talks to an agent. It remembers its conversation with each person until that is deleted.</summary>
internal static class ChatCommand
{
    private static readonly Argument<string> Agent = new("AGENT") { Description = "The agent to talk to, such as writer" };
    private static readonly Argument<string?> Message = new("MESSAGE") { Description = "A single message; without it, each line of the input is a message", Arity = ArgumentArity.ZeroOrOne };
    private static readonly Option<string> As = new("--as") { HelpName = "NAME", Description = "Your name, under which the agent remembers the thread", DefaultValueFactory = _ => Environment.UserName };
    private static readonly Option<string?> With = new("--capability") { HelpName = "NAME", Description = "The capability to use, if the agent has several" };
    private static readonly Option<string[]> Only = OnlyOption.Create();

    public static CliCommand Create()
    {
        var command = new CliCommand("chat", "Talks to an agent, which remembers the thread", "agentnet chat writer --as alice") { Agent, Message, As, With, Only };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context)
    {
        // Other commands take writer@alice, so people try it here too.
        if (context.Get(Agent).Split('@', 2) is [var name, var person])
            throw new CommandException(ExitCode.Refused, "unknown-agent", $"Name the agent and the user separately: agentnet chat {name} --as {person}");

        var agent = await context.GetAsync<AgentResource>($"/v1/agents/{context.GetId(Agent)}");
        var (capability, isModel) = (Choose(agent, context.Get(With)), Authorship.IsModel(agent));
        var conversation = $"{context.Get(Agent)}@{context.Get(As)}";
        var only = await OnlyOption.ReadAsync(context, Only);
        if (context.Get(Message) is { } single)
        {
            var exitCode = await SayAsync(context, conversation, capability, only, single);
            if (isModel && exitCode == ExitCode.Done) context.Tell("(written by a language model)");
            return exitCode;
        }

        var isTyped = context.IsWatched && !Console.IsInputRedirected;
        if (isTyped) context.Tell($"You are talking to {conversation}{(isModel ? ", a language model" : "")}. An empty line ends the chat; the same command continues it.");
        while (true)
        {
            if (isTyped) context.Typed.InvocationConfiguration.Error.Write("> ");
            var line = await context.ReadLineAsync(Console.In);
            if (line is null || (line == "" && isTyped)) return ExitCode.Done;
            if (line != "") await SayAsync(context, conversation, capability, only, line);
        }
    }

    private static CapabilityResource Choose(AgentResource agent, string? capability)
    {
        var fitting = agent.Capabilities.Where(one => capability is null || one.Name == capability).ToList();
        return fitting.Count == 1
            ? fitting[0]
            : throw new AgentNetException("unknown-capability", $"{agent.Name} offers {string.Join(", ", agent.Capabilities.Select(one => one.Name))}. Name one with --capability.");
    }

    private static async Task<int> SayAsync(CommandContext context, string conversation, CapabilityResource capability, IReadOnlyList<string>? only, string text)
    {
        var schema = capability.InputSchema is { } known ? Encoding.UTF8.GetString(known.Utf8.Span) : "";
        var input = new RawJson(JsonSerializer.SerializeToUtf8Bytes(JsonInput.OfText(text, schema)));
        var (task, isBegun) = (new RemoteTaskOptions { Id = Guid.CreateVersion7().ToString("n"), Agent = conversation, Only = only }, false);
        string? member = null;
        try
        {
            await foreach (var part in context.Node.StreamTextAsync(capability.Name, input, task, answer => Format.Result(JsonMarshal.GetRawUtf8Value(answer)), context.CancellationToken))
            {
                // If the answer starts over without text, the task has failed or slept. If it comes with text, that replaces the parts received so far.
                if (part is { StartsOver: true, Text: "" }) context.Tell("\nThe answer begins again, with a new attempt:");
                else if (part.StartsOver) context.Out.WriteLine();

                isBegun = part.Text != "";
                var isNewMember = part.Member is not null && part.Member != member;
                context.Out.Write(isNewMember ? part.Text.Insert(part.Text.Length - part.Text.TrimStart('\n').Length, $"[{part.Member}] ") : part.Text);
                member = part.Member;
                context.Out.Flush();
            }

            context.Out.WriteLine();
            return ExitCode.Done;
        }
        catch (OperationCanceledException)
        {
            throw new CommandException(ExitCode.Interrupted, "interrupted", $"The agent is still working. See its answer with: agentnet task {task.Id} --wait");
        }
        catch (AgentNetHttpException failure) when (failure.HasTaskFailed)
        {
            context.Tell($"{(isBegun ? "\n" : "")}{failure.Message} ({failure.Code})");
            return ExitCode.Failed;
        }
    }
}
