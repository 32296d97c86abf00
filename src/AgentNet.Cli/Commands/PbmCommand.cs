using System.CommandLine;
using AgentNet.Gateway.Cluster;

namespace AgentNet.Cli.Commands;

/// <summary>The commands of Petabridge's `pbm`, with the same output, for people who are used to them.</summary>
internal static class PbmCommand
{
    private const int PetabridgePort = 9110, UsualPort = 8080;

    public static CliCommand Create()
    {
        var address = new Argument<string?>("ADDRESS")
        {
            Description = "The address of the node, such as akka.tcp://agentnet@10.0.0.7:4053, or its name", Arity = ArgumentArity.ZeroOrOne,
        };
        var named = new Option<string?>("-a", "--address") { HelpName = "ADDRESS", Description = "The same as the argument, as pbm writes it" };
        var region = new Option<string>("-r", "--region") { HelpName = "NAME", Description = "The region, as `cluster-sharding regions` lists it", Required = true };
        var entity = new Option<string>("-e", "--entity") { HelpName = "ID", Description = "An agent, such as writer-1 or writer@alice", Required = true };
        var path = new Option<string?>("-s", "--start") { HelpName = "PATH", Description = "The path to begin at, such as /user" };
        var depth = new Option<int?>("-d", "--depth") { HelpName = "LEVELS", Description = "How many levels to show below the path", CustomParser = Number.Between(0, 100) };
        return new CliCommand("pbm", "Inspects the actor systems as Petabridge's pbm does", "agentnet pbm cluster show")
        {
            new CliCommand("cluster", "Lists and manages members", "agentnet pbm cluster show")
            {
                Create("show", "Lists the members", "cluster show", async context => PrintMembers(context, (await GetClusterAsync(context)).Members)),
                Create("status", "Shows the member that answers", "cluster status", async context =>
                {
                    var cluster = await GetClusterAsync(context);
                    var self = cluster.Members.Single(member => member.Node == cluster.Self);
                    context.Print(self, Describe(self));
                }),
                Create("leader", "Shows the leader of the cluster", "cluster leader", async context =>
                {
                    var cluster = await GetClusterAsync(context);
                    var leader = cluster.Members.FirstOrDefault(member => member.Address == cluster.Leader);
                    context.Print(leader, leader is null ? "The cluster has no leader." : Describe(leader));
                }),
                Create("leave", "Lets a member finish its tasks and stop; by default the one that answers", "cluster leave n2", async context =>
                    await TellAsync(context, FindAddress(context) ?? await FindOwnAddressAsync(context), "leave"), address, named),
                Create("down", "Removes a member that the others cannot reach", "cluster down n2", context =>
                    TellAsync(context, RequireAddress(context), "down"), address, named),
                Create("down-unreachable", "Removes all members that the others cannot reach", "cluster down-unreachable", async context =>
                {
                    var unreachable = (await GetClusterAsync(context)).Members.Where(member => !member.IsReachable).ToList();
                    foreach (var member in unreachable) await PostAsync(context, member.Address, "down");
                    PrintMembers(context, unreachable);
                }),
                Create("join", "Makes a node that reached none of its seeds join a cluster", "cluster join akka.tcp://agentnet@10.0.0.7:4053", async context =>
                {
                    var told = await context.PostAsync<MemberCommandResource>($"/v1/cluster/join?address={Uri.EscapeDataString(RequireAddress(context))}");
                    context.Print(told, $"Joining {told.Name}.");
                }, address, named),
            },
            new CliCommand("cluster-sharding", "Shows where agents live", "agentnet pbm cluster-sharding regions")
            {
                Create("regions", "Lists the shard regions", "cluster-sharding regions", async context =>
                {
                    var regions = await context.GetAsync<string[]>("/v1/cluster/regions");
                    context.Print(regions, string.Join('\n', regions));
                }),
                Create("region-stats", "Counts the shards and agents of a region on each node", "cluster-sharding region-stats -r agentnet", async context =>
                {
                    var hosts = (await context.GetAsync<RegionResource>(PathOf(context.Get(region)!))).Hosts;
                    var members = (await GetClusterAsync(context)).Members;
                    context.Print(hosts, string.Join('\n', hosts.Select(host =>
                        $"{Describe(members, host.Name)} {(host.IsCoordinator ? "[coordinator]" : "")}({context.Get(region)}) | shards: {host.Shards} | entities: {host.Entities}")));
                }, region),
                Create("locate-entity", "Finds the node where an agent is awake", "cluster-sharding locate-entity -r agentnet -e writer-1", async context =>
                {
                    var found = await context.GetAsync<EntityResource>($"{PathOf(context.Get(region)!)}/entities/{Uri.EscapeDataString(context.Get(entity)!)}");
                    var host = Describe((await GetClusterAsync(context)).Members, found.Name);
                    context.Print(found, $"{host} | shard: {found.Shard} | entity: {found.Id}");
                }, region, entity),
            },
            new CliCommand("actor", "Shows the actors of a node", "agentnet pbm actor hierarchy")
            {
                Create("hierarchy", "Lists the actors of the node that answers", "actor hierarchy -s /user -d 2", async context =>
                {
                    var paths = await context.GetAsync<string[]>("/v1/actors", ("path", context.Get(path)), ("depth", $"{context.Get(depth)}"));
                    context.Print(paths, string.Join('\n', paths));
                }, path, depth),
            },
        };

        // An empty variable in a script must not stop the node that answers.
        string? FindAddress(CommandContext context) => (context.Get(named) ?? context.Get(address)) is var given && given?.Trim() is not "" ? given : throw NoAddress();

        string RequireAddress(CommandContext context) => FindAddress(context) ?? throw NoAddress();
    }

    /// <summary>Turns `pbm HOST:PORT ...` into the option --url. The port of Petabridge's own server stands for the usual one of the HTTP API.</summary>
    public static IReadOnlyList<string> MoveHost(IReadOnlyList<string> arguments) =>
        arguments is ["pbm", var host, ..] && host.Contains(':') && Uri.TryCreate(host.Contains("://") ? host : $"http://{host}", UriKind.Absolute, out var url)
            ? ["pbm", .. arguments.Skip(2), "--url", $"{new UriBuilder(url) { Port = url.Port == PetabridgePort ? UsualPort : url.Port }.Uri}"]
            : arguments;

    private static AgentNetException NoAddress() => new("invalid-request", "Name the node by its address or name. `agentnet pbm cluster show` lists them.");

    private static async Task<string> FindOwnAddressAsync(CommandContext context)
    {
        var cluster = await GetClusterAsync(context);
        return cluster.Members.Single(member => member.Node == cluster.Self).Address;
    }

    private static CliCommand Create(string name, string description, string example, Func<CommandContext, Task> run, params Symbol[] symbols)
    {
        var command = new CliCommand(name, description, $"agentnet pbm {example}") { symbols };
        command.SetAction(run);
        return command;
    }

    private static Task<ClusterResource> GetClusterAsync(CommandContext context) => context.GetAsync<ClusterResource>("/v1/cluster");

    private static Task<MemberCommandResource> PostAsync(CommandContext context, string member, string verb) =>
        context.PostAsync<MemberCommandResource>($"/v1/cluster/members/{Uri.EscapeDataString(member)}/{verb}");

    private static async Task TellAsync(CommandContext context, string member, string verb)
    {
        var told = await PostAsync(context, member, verb);
        context.Print(told, $"{verb}: {told.Name}");
    }

    private static string PathOf(string region) => $"/v1/cluster/regions/{Uri.EscapeDataString(region)}";

    private static void PrintMembers(CommandContext context, IReadOnlyList<MemberResource> members) =>
        context.Print(members, string.Join('\n', members.Select(Describe).Append($"Count: {members.Count} nodes")));

    /// <summary>A member of the application's own cluster has only its address as a name.</summary>
    private static string Describe(IEnumerable<MemberResource> members, string name) =>
        members.FirstOrDefault(member => member.Name == name) is { } known ? Describe(known) : name;

    private static string Describe(MemberResource member) =>
        $"{member.Address} | [{member.Service},{NodeId.RoleOf(member.Name)}] | {member.Status} | {(member.IsReachable ? "" : "unreachable")} | {member.Version}";
}
