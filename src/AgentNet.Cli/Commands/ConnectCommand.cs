using System.CommandLine;
using AgentNet.Gateway.Connections;

namespace AgentNet.Cli.Commands;

internal static class ConnectCommand
{
    public static CliCommand Create()
    {
        var server = new Argument<string?>("SERVER") { Description = "The address of an MCP server or A2A agent, or the name of a connection to see what has changed; left out to list them", Arity = ArgumentArity.ZeroOrOne };
        var name = new Option<string?>("--name") { HelpName = "NAME", Description = "Prefix for the names of its tools (default: from the address)" };
        var yes = new Option<bool>("--yes") { Description = "Approve all its tools without asking" };
        var command = new CliCommand("connect", "Lets agents use the tools of an MCP server or the skills of an A2A agent, once you have approved them", "agentnet connect https://learn.microsoft.com/api/mcp --name learn") { server, name, yes };
        command.SetAction(context => context.Get(server) is { } given ? ConnectAsync(context, given, context.Get(name), context.Get(yes)) : ListAsync(context));
        return command;
    }

    public static CliCommand CreateDisconnect()
    {
        var name = new Argument<string>("NAME") { Description = "Name of the connection, see `agentnet connect`" };
        var command = new CliCommand("disconnect", "Removes a connected server and its approvals", "agentnet disconnect learn") { name };
        command.SetAction(async context =>
        {
            var others = await context.SendAsync<List<ConnectionResource>>(HttpMethod.Delete, $"/v1/connections/{context.GetId(name)}");
            context.Print(others, $"{context.Get(name)} is removed.");
        });
        return command;
    }

    private static async Task ListAsync(CommandContext context)
    {
        var connections = await context.GetAsync<List<ConnectionResource>>("/v1/connections");
        context.Print(connections, () => context.PrintTable(["NAME", "STATUS", "TOOLS", "ADDRESS"], connections.Select(one => new[]
        {
            one.Name, one.Status is { } status ? Format.Word(status) : "offers nothing", $"{one.Capabilities}", $"{one.Url}",
        })));
        foreach (var problem in connections.Select(one => one.Problem).OfType<string>()) context.Tell(problem);
    }

    private static async Task ConnectAsync(CommandContext context, string server, string? name, bool isApproved)
    {
        var url = Uri.TryCreate(server, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" ? address : null;
        name ??= url is null ? server : NameOf(url);
        var tools = await PutAsync(new ConnectionBody(url));
        if (tools.All(tool => tool.IsApproved))
        {
            context.Print(tools, $"All {tools.Count} tools of {name} are approved.");
            return;
        }

        // Models will read these descriptions, which come from strangers.
        foreach (var tool in tools) context.Tell($"{name}.{tool.Name}{(tool.IsApproved ? "" : "  (new or changed)")}\n  {Format.Visible(tool.Description.ReplaceLineEndings("\n  "))}\n");
        if (!isApproved && !await context.ConfirmAsync("Models will read this. May agents use these tools?"))
            throw new CommandException(ExitCode.Refused, "approval-needed", $"Nothing has changed. Repeat the command with --yes when agents may use these tools of {name}.");

        tools = await PutAsync(new ConnectionBody(url, tools.ToDictionary(tool => tool.Name, tool => tool.Fingerprint)));
        context.Print(tools, $"Agents can use {tools.Count(tool => tool.IsApproved)} tools of {name}. See: agentnet agents {ConnectionClient.AgentOf(name)}");

        Task<List<ConnectedTool>> PutAsync(ConnectionBody body) => context.SendAsync<List<ConnectedTool>>(HttpMethod.Put, $"/v1/connections/{Uri.EscapeDataString(name)}", body);
    }

    /// <summary>Derives a name from an address: "example" for https://mcp.example.com/mcp.</summary>
    private static string NameOf(Uri url) =>
        url.HostNameType == UriHostNameType.Dns && url.Host.Split('.') is [.., var name, _] ? name : url.Host.Replace('.', '-').Trim('[', ']').Replace(':', '-');
}
