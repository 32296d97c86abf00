using System.CommandLine;
using System.Text;
using AgentNet.Cli.Output;
using AgentNet.Gateway.Groups;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Cli.Commands;

internal static partial class GroupsCommand
{
    public static CliCommand Create()
    {
        var command = new CliCommand("groups", "Lists the groups of agents, and their missing capabilities", "agentnet groups")
        {
            CreateShow(),
            CreateCreate(),
            CreateJoin(),
            CreateLeave(),
            CreateEnd(),
            CreateSet(),
            CreateCall(),
            CreateOffer(),
            CreateDecline(),
            CreateAward(),
            CreateCancel(),
        };
        command.SetAction(async context =>
        {
            var groups = await context.GetAsync<List<GroupResource>>("/v1/groups");
            context.Print(groups, () => context.PrintTable(["GROUP", "MEMBERS", "MISSING", Column.Optional("ENDED"), "PURPOSE"], groups.Select(group => new[]
            {
                group.Id, string.Join(", ", group.Members.Select(member => member.AgentId)), string.Join(", ", group.Missing), Format.Time(group.EndedAt), group.Purpose,
            })));
        });
        return command;
    }

    private static CliCommand CreateShow()
    {
        var id = CreateId();
        var command = new CliCommand("show", "Prints the members, state, calls and history of a group", "agentnet groups show review") { id };
        command.SetAction(async context => Print(context, await context.GetAsync<GroupResource>($"/v1/groups/{context.GetId(id)}")));
        return command;
    }

    private static CliCommand CreateCreate()
    {
        var id = CreateId();
        var purpose = new Option<string?>("--purpose") { HelpName = "TEXT", Description = "The purpose of the group, which invited agents can read" };
        var needs = new Option<string[]>("--needs") { HelpName = "CAPABILITIES", Description = "Required capabilities, separated by commas: an agent is invited for each, and replaced if it is lost" };
        var command = new CliCommand("create", "Creates a group, or with --needs a collaboration", "agentnet groups create review --needs summarize,calculate") { id, purpose, needs };
        command.SetAction(async context =>
            Print(context, await context.PostAsync<GroupResource>("/v1/groups", new GroupBody(context.Get(id), context.Get(purpose), context.Get(needs)?.SelectMany(names => names.Split(',')).ToList()))));
        return command;
    }

    private static CliCommand CreateJoin()
    {
        var (id, agent) = (CreateId(), CreateAgent());
        var command = new CliCommand("join", "Adds an agent to a group", "agentnet groups join review writer-1") { id, agent };
        command.SetAction(context => ChangeAsync(context, $"{context.GetId(id)}/join/{context.GetId(agent)}"));
        return command;
    }

    private static CliCommand CreateLeave()
    {
        var (id, agent, reason) = (CreateId(), CreateAgent(), CreateReason());
        var command = new CliCommand("leave", "Removes an agent from a group", "agentnet groups leave review writer-1") { id, agent, reason };
        command.SetAction(context => ChangeAsync(context, $"{context.GetId(id)}/leave/{context.GetId(agent)}", new CancelBody(context.Get(reason))));
        return command;
    }

    private static CliCommand CreateEnd()
    {
        var (id, reason) = (CreateId(), CreateReason());
        var command = new CliCommand("end", "Ends a group; its history can still be read", "agentnet groups end review") { id, reason };
        command.SetAction(context => ChangeAsync(context, $"{context.GetId(id)}/end", new CancelBody(context.Get(reason))));
        return command;
    }

    private static CliCommand CreateSet()
    {
        var id = CreateId();
        var key = new Argument<string>("KEY") { Description = "The name of the value" };
        var value = new Argument<string>("VALUE") { Description = "JSON or a text; null deletes the key" };
        var command = new CliCommand("set", "Stores a value in the state of a group", "agentnet groups set review round 2") { id, key, value };
        command.SetAction(async context => Print(context, await context.SendAsync<GroupResource>(
            HttpMethod.Put, $"/v1/groups/{context.GetId(id)}/state/{context.GetId(key)}", new { value = JsonInput.ReadValue(context.Get(value)) })));
        return command;
    }

    private static Argument<string> CreateId() => new("GROUP") { Description = "The name of the group" };

    private static Argument<string> CreateAgent() => new("AGENT") { Description = "An agent such as writer-1, or a thread such as writer@alice" };

    private static Option<string?> CreateReason() => new("--reason") { HelpName = "TEXT", Description = "The reason, for the history" };

    private static async Task ChangeAsync(CommandContext context, string change, CancelBody? body = null) =>
        Print(context, await context.PostAsync<GroupResource>($"/v1/groups/{change}", body));

    private static void Print(CommandContext context, GroupResource group) => context.Print(group, () =>
    {
        context.PrintFields(
        [
            ("group", group.Id),
            ("purpose", group.Purpose),
            ("members", string.Join(", ", group.Members.Select(member => member.Capability is null ? member.AgentId : $"{member.AgentId} ({member.Capability})"))),
            ("missing", string.Join(", ", group.Missing)),
            ("state", group.State is null ? null : string.Join(", ", group.State.Select(one => $"{one.Key}={Encoding.UTF8.GetString(one.Value.Utf8.Span)}"))),
        ]);
        context.Out.WriteLine();
        if (group.Calls is { } calls)
        {
            PrintCalls(context, calls);
            context.Out.WriteLine();
        }

        context.PrintTable(["TIME", "WHAT", "AGENT", "CAPABILITY", "WHY"], (group.History ?? []).Select(happened => new[]
        {
            Format.Time(happened.At), $"{Format.Word(happened.Change)} {happened.CallId}".TrimEnd(), happened.AgentId,
            string.Join(", ", happened.Capabilities ?? []), happened.Reason,
        }));
    });
}
