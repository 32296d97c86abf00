using System.CommandLine;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using AgentNet.Cli.Output;
using AgentNet.Gateway;
using AgentNet.Gateway.Access;
using AgentNet.Security;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Cli.Commands;

internal static partial class ClientsCommand
{
    private const int KeyBytes = 24;

    private static readonly TimeSpan CertificateLifetime = TimeSpan.FromDays(365);

    public static CliCommand Create()
    {
        var command = new CliCommand("clients", "Lists the clients of the cluster, and how many of their requests were refused", "agentnet clients")
        {
            CreateCreate(),
            CreateChange("block", "Blocks a client on all nodes at once, also its open connections"),
            CreateChange("unblock", "Admits a blocked client again"),
        };
        command.SetAction(async context => Print(context, await context.GetAsync<List<ClientResource>>("/v1/clients")));
        return command;
    }

    private static CliCommand CreateChange(string change, string description)
    {
        var name = new Argument<string>("NAME") { Description = "The client, as `agentnet clients` and `agentnet task` show it" };
        var command = new CliCommand(change, description, $"agentnet clients {change} shop") { name };
        command.SetAction(async context => Print(context, [await context.PostAsync<ClientResource>($"/v1/clients/{context.GetId(name)}/{change}")]));
        return command;
    }

    private static void Print(CommandContext context, IReadOnlyList<ClientResource> clients) => context.Print(clients, () => context.PrintTable(
        ["CLIENT", "ROLE", Column.Optional("TENANT"), Column.Optional("MAY"), Column.Optional("STATE"), "REFUSED"],
        clients.Select(client => new[] { client.Name, client.Role, client.Tenant, string.Join(", ", client.May ?? []), client.IsBlocked ? "blocked" : "", $"{client.Refused}" })));

    private static CliCommand CreateCreate()
    {
        var name = new Argument<string>("NAME") { Description = "The name of the program, which the cluster shows with its tasks" };
        var role = new Option<string>("--role") { Description = "What the program may do", DefaultValueFactory = _ => Roles.User };
        role.AcceptOnlyFromAmong(Roles.ReadOnly, Roles.User, Roles.Worker, Roles.Operator, Roles.Full);
        var tenant = new Option<string?>("--tenant") { HelpName = "NAME", Description = "The tenant whose data the program may see. Without it, the program sees all data" };
        var may = new Option<string[]>("--may") { HelpName = "CAPABILITIES", Description = "The only capabilities that the program may use or offer, separated by commas" };
        var answersFor = new Option<string[]>("--answers-for")
        {
            HelpName = "ROLES", Description = "The roles of your application whose questions the program may answer, separated by commas",
        };
        var folder = new Option<string?>("--new-cert") { HelpName = "DIR", Description = "Create a certificate for one year in this folder, instead of a key" };
        var command = new CliCommand(
            "create",
            "Creates a key or a certificate for a program, and prints the settings with which nodes accept it",
            "agentnet clients create shop --role user --may greet,calculate") { name, role, tenant, may, answersFor, folder };
        command.SetAction(context =>
        {
            var client = context.Get(name);
            if (!VariableName().IsMatch(client)) throw new AgentNetException("invalid-request", $"'{client}' cannot be part of an environment variable. Use letters, digits and single '_'.");

            var key = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(KeyBytes));
            var settings = new Dictionary<string, string> { ["KeyHash"] = ClientOptions.HashOf(key), ["Role"] = context.Get(role)! };
            if (context.Get(tenant) is { } customer) settings["Tenant"] = customer;
            foreach (var (list, option) in ((string, Option<string[]>)[])[("May", may), ("AnswersFor", answersFor)])
            {
                var items = (context.Get(option) ?? []).SelectMany(names => names.Split(',', StringSplitOptions.TrimEntries));
                foreach (var (index, item) in items.Index()) settings[$"{list}__{index}"] = item;
            }

            settings = settings.ToDictionary(setting => $"Gateway__Clients__{client}__{setting.Key}", setting => setting.Value);

            // Refuses what the nodes would refuse.
            var read = new ConfigurationBuilder().AddInMemoryCollection(settings.Select(setting => KeyValuePair.Create(setting.Key.Replace("__", ":"), (string?)setting.Value))).Build();
            AgentNetOptions.Read<GatewayOptions>(read, GatewayOptions.Section);
            if (context.Get(folder) is not { } path)
            {
                context.Print(new { key, settings }, () => PrintVariables("AGENTNET_KEY", key));
                return;
            }

            if (string.IsNullOrWhiteSpace(path)) throw new AgentNetException("invalid-request", "--new-cert needs a folder, such as certificates/shop.");

            var certificate = Path.GetFullPath(path);
            settings.Remove($"Gateway__Clients__{client}__KeyHash");
            settings[$"Gateway__Clients__{client}__CertificateHashes__0"] = CertificateFolder.CreateForClient(certificate, client, CertificateLifetime);
            context.Print(new { certificate, settings }, () => PrintVariables("AGENTNET_CERT", certificate));

            void PrintVariables(string variable, string value)
            {
                context.PrintVariables($"Set this for {client}. The key is not stored anywhere else:", new Dictionary<string, string> { [variable] = value });
                context.PrintVariables("Set these for all nodes, and restart them one by one:", settings);
            }
        });
        return command;
    }

    [GeneratedRegex("^[A-Za-z0-9]+(_[A-Za-z0-9]+)*$")]
    private static partial Regex VariableName();
}
