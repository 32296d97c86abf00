using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>
/// Checks the releases of all members. A node that finds an old one when it joins leaves again: the <see cref="ReleaseProbe"/> has not seen all of
/// them. Otherwise it raises the store to <see cref="Formats.Oldest"/>, and from then on removes old nodes that join: they
/// have opened the store before that, or use another one.
/// </summary>
internal sealed class ReleaseGuard : ReceiveActor
{
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly Database _database;
    private readonly IHostApplicationLifetime _host;
    private readonly ILogger<ReleaseGuard> _logger;

    public ReleaseGuard(Database database, IHostApplicationLifetime host, ILogger<ReleaseGuard> logger)
    {
        _database = database;
        _host = host;
        _logger = logger;
        Become(Joining);
    }

    protected override void PreStart() => _cluster.Subscribe(Self, typeof(ClusterEvent.IMemberEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private static bool IsTooOld(Member member) =>
        NodeId.FormatOf(member) < Formats.Oldest && member.Status != MemberStatus.Down;

    private void Joining()
    {
        // Events arrive one by one, and only a snapshot has all members. Its cost grows with the square of their number, so ask only when it matters.
        Receive<ClusterEvent.IMemberEvent>(changed =>
        {
            if (changed.Member.UniqueAddress == _cluster.SelfUniqueAddress) _cluster.SendCurrentClusterState(Self);
        });
        Receive<ClusterEvent.CurrentClusterState>(state =>
        {
            if (!state.Members.Any(member => member.UniqueAddress == _cluster.SelfUniqueAddress)) return;

            if (state.Members.FirstOrDefault(IsTooOld) is { } old)
            {
                _ = Membership.ExitAsync(Context.System, _logger, Releases.ExplainTooOld(NodeId.NameOf(old)));
                Context.Stop(Self);
                return;
            }

            _ = Task.Run(() => Retry.WhileUnavailableAsync(RaiseFormatAsync, _host.ApplicationStopping));
            Become(Admitted);
        });
    }

    private void Admitted()
    {
        Receive<ClusterEvent.IMemberEvent>(changed =>
        {
            if (IsTooOld(changed.Member)) _cluster.SendCurrentClusterState(Self);
        });
        Receive<ClusterEvent.CurrentClusterState>(state =>
        {
            foreach (var old in state.Members.Where(IsTooOld))
            {
                _logger.LogError("A node is removed from the cluster. {Reason}", Releases.ExplainTooOld(NodeId.NameOf(old)));
                _cluster.Down(old.Address);
            }
        });
    }

    private Task RaiseFormatAsync()
    {
        _database.RaiseFormat(Formats.Oldest);
        return Task.CompletedTask;
    }
}
