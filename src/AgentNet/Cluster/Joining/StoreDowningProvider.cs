using Akka.Cluster.SBR;
using Akka.DependencyInjection;

namespace AgentNet.Joining;

/// <summary>
/// Lets the store decide which nodes continue after a crash or a partition, by a <see cref="NodeRemover"/>. Users can instead choose any strategy of
/// Akka.NET's split-brain resolver. Its strategy "lease-majority" needs a lease implementation; without one it stands for the store.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StoreDowningProvider(ActorSystem system, Cluster cluster) : IDowningProvider
{
    private const string Strategy = "akka.cluster.split-brain-resolver.lease-majority";

    private readonly SplitBrainResolverProvider _resolver = new(system, cluster);
    private readonly SplitBrainResolverSettings _settings = new(system.Settings.Config);

    /// <summary>Zero if the store decides: the <see cref="NodeRemover"/> waits before it removes a node, unless its process has ended.</summary>
    public TimeSpan DownRemovalMargin => StoreDecides ? TimeSpan.Zero : _resolver.DownRemovalMargin;

    public Props DowningActorProps
    {
        get
        {
            if (!StoreDecides) return _resolver.DowningActorProps;

            var headStart = system.Settings.Config.GetTimeSpan($"{Strategy}.acquire-lease-delay-for-minority");
            var unreachable = new UnreachableNodes(_settings.DowningStableAfter, headStart);
            return DependencyResolver.For(system).Props<NodeRemover>(cluster, _settings, _resolver.DownRemovalMargin, unreachable);
        }
    }

    private bool StoreDecides => _settings.DowningStrategy == SplitBrainResolverSettings.LeaseMajorityName
        && string.IsNullOrEmpty(system.Settings.Config.GetString($"{Strategy}.lease-implementation"));
}
