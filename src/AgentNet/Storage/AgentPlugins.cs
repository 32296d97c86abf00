using AgentNet.Common.Compatibility;
using Akka.DependencyInjection;

namespace AgentNet.Storage;

/// <summary>The plugins in which agents and groups store their events, whichever the application makes the default.</summary>
internal static class AgentPlugins
{
    public const string Name = "agentnet";

    /// <summary>Whether an actor is one of these plugins. The application's plugins may have the same classes.</summary>
    public static bool IsOfAgents(IActorRef plugin) => plugin.Path.Name.EndsWith($".{Name}", StringComparison.Ordinal);

    /// <summary>Returns empty ids with earlier defaults, whose agents may have their memory in the application's default plugin.</summary>
    public static (string Journal, string Snapshots) Of(ActorSystem system) =>
        DependencyResolver.For(system).Resolver.GetService<AgentNetOptions>().Has(Change.OwnActorsStayApart)
            ? ($"akka.persistence.journal.{Name}", $"akka.persistence.snapshot-store.{Name}")
            : ("", "");
}
