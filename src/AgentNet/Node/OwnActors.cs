using AgentNet.Common.Compatibility;
using Akka.Configuration;

namespace AgentNet.Node;

/// <summary>Applies what the application adds to the node's actor system with ConfigureAkka, and keeps what the node relies on.</summary>
internal static class OwnActors
{
    private const string RolesPath = "akka.cluster.roles";

    private static readonly (string Path, string Advice)[] Needed =
    [
        ("akka.remote.dot-netty.tcp.hostname", "Set AgentNet:Host"),
        ("akka.remote.dot-netty.tcp.public-hostname", "Set AgentNet:Host"),
        ("akka.remote.dot-netty.tcp.port", "Set AgentNet:Port"),
        ("akka.remote.dot-netty.tcp.transport-class", "Set AgentNet:Certificate for TLS"),
        ("akka.cluster.seed-nodes", "Set AgentNet:Seeds"),
        ("akka.cluster.app-version", "Set AgentNet:Version"),
        ("akka.cluster.downing-provider-class", "The store decides which nodes continue, so remove the split brain resolver"),
        ("akka.actor.serializers.agentnet", "Give your serializer another name"),
        ("akka.persistence.journal.agentnet.connection-string", "Give your plugin another name"),
        ("akka.persistence.journal.coordinator.connection-string", "Give your plugin another name"),
    ];

    public static void WithOwnActors(
        this AkkaConfigurationBuilder akka, IServiceProvider services, IEnumerable<Action<AkkaConfigurationBuilder, IServiceProvider>> configurations)
    {
        var before = akka.MergeHocon();
        foreach (var configure in configurations) configure(akka, services);
        var after = akka.MergeHocon();

        var (options, logger) = (services.GetRequiredService<AgentNetOptions>(), services.GetRequiredService<ILogger<AgentNetOptions>>());
        foreach (var problem in FindProblems(before, after))
        {
            if (options.Has(Change.OwnActorsStayApart)) throw new AgentNetException("invalid-setting", problem);
            logger.LogWarning("{Warning}", problem);
        }

        if (!options.Has(Change.OwnActorsStayApart) && JournalHosting.IsRedirected(before, after))
        {
            logger.LogWarning(
                "ConfigureAkka changes the journal that agents use, so their memory and the events of your actors are mixed up. "
                + "The defaults of 0.5 keep them apart: see docs/deploy/akka.md.");
        }

        var (ours, theirs) = (before.GetStringList(RolesPath), after.GetStringList(RolesPath));
        if (!ours.SequenceEqual(theirs)) akka.WithRoles([.. ours.Union(CheckRoles(theirs.Except(ours))), NodeId.ServiceRoleOf(options.Service)]);
    }

    public static void WithRoles(this AkkaConfigurationBuilder akka, IEnumerable<string> roles) =>
        akka.AddHocon($"{RolesPath} = [{string.Join(", ", roles.Select(NodeHosting.Quote))}]", HoconAddMode.Prepend);

    private static IEnumerable<string> CheckRoles(IEnumerable<string> roles) => roles.Select(role => NodeId.IsReserved(role)
        ? throw new AgentNetException("invalid-setting", $"ConfigureAkka adds the role '{role}'. Nodes use the prefixes 'node-' and 'agentnet-', so rename it.")
        : role);

    private static IEnumerable<string> FindProblems(Config before, Config after) =>
        from needed in Needed
        where Read(before, needed.Path) != Read(after, needed.Path) && IsSet(before, after, needed.Path)
        select $"ConfigureAkka changes {needed.Path}, on which the node relies. {needed.Advice}, or use AddAkka for an actor system of your own.";

    private static string Read(Config config, string path) => $"{config.GetValue(path)}";

    // The extensions of Akka.Hosting append the empty defaults of their modules.
    private static bool IsSet(Config before, Config after, string path) =>
        before.HasPath(path) || (after.GetValue(path) is var value && (value.IsArray() ? value.GetArray().Count > 0 : !string.IsNullOrEmpty(value.GetString())
            && !path.EndsWith("transport-class", StringComparison.Ordinal)));
}
