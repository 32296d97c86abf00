using AgentNet.Common.Compatibility;
using Akka.DependencyInjection;

namespace AgentNet.Storage;

/// <summary>The plugins in which agents and groups store their events, whichever the application makes the default.</summary>
internal static class AgentPlugins
{
    public const string Name = "agentnet";

    /// <summary>Returns empty ids with earlier defaults, whose agents may have their memory in the application's default plugin.</summary>
    public static (string Journal, string Snapshots) Of(ActorSystem system) =>
        DependencyResolver.For(system).Resolver.GetService<AgentNetOptions>().Has(Change.OwnActorsStayApart)
            ? ($"akka.persistence.journal.{Name}", $"akka.persistence.snapshot-store.{Name}")
            : ("", "");
}
