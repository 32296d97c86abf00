using System.Collections.Immutable;
using System.Diagnostics;
using AgentNet.Fitness;
using AgentNet.Messages;
using AgentNet.Storage;
using Akka.Actor.Setup;

namespace AgentNet.Common;

/// <summary>
/// What this node knows of the fitness of all nodes, itself included. Like <see cref="NodeWait"/>, it is a setup of the actor system, where public
/// classes find it without another parameter in their released constructors.
/// </summary>
internal sealed class NodeFitness : Setup
{
    /// <summary>The dispatcher of the cluster's heartbeats. It uses the thread pool, unless the application gives it threads of its own.</summary>
    public const string Dispatcher = "akka.actor.internal-dispatcher";

    // The report that ends a symptom may be lost.
    private static readonly TimeSpan ReportLifetime = TimeSpan.FromSeconds(30);
    private static readonly FitnessReport NoReport = new();

    // For actor systems without a node, such as that of test networks.
    private static readonly NodeFitness Unknown = new();

    private ImmutableDictionary<string, (FitnessReport Report, long ReceivedAt)> _reports = [];
    private volatile Cached? _cached;
    private volatile CancellationTokenSource _storeLost = new();

    /// <summary>Set when the actor system has started.</summary>
    public Cluster? Cluster { get; set; }

    public BackgroundWriters Writers { get; } = new(TimeProvider.System);

    /// <summary>Whether this node finishes its work and wants no more, since it stops or an operator has drained it.</summary>
    public bool IsDraining { get; set; }

    public bool IsStopping { get; set; }

    /// <inheritdoc cref="FitnessJudge.WellFor"/>
    public TimeSpan WellFor { get; set; }

    /// <inheritdoc cref="FitnessJudge.IsLate"/>
    public bool IsLate { get; set; }

    /// <summary>The last report of this node.</summary>
    public FitnessReport Own => Cluster is null ? NoReport : _reports.GetValueOrDefault(Self).Report ?? NoReport;

    /// <summary>Whether this node is unfit, and another one does its work.</summary>
    public bool HasSteppedAside => Own.IsUnfit && View.Resting.Contains(Self);

    /// <summary>
    /// Cancelled when this node has lacked the store for a while that others have. Attempts and readers of answers would otherwise wait for it
    /// without a limit, although they could continue elsewhere.
    /// </summary>
    public CancellationToken StoreLost => _storeLost.Token;

    public string Self => field ??= NodeId.Of(Cluster!.SelfUniqueAddress);

    public ClusterFitness View
    {
        get
        {
            var reports = _reports;
            if (reports.IsEmpty) return ClusterFitness.Quiet;

            var state = Cluster!.State;
            if (_cached is { } cached && cached.Reports == reports && cached.State == state) return cached.View;

            var view = new ClusterFitness([.. state.Members.Order(Member.AgeOrdering).Select(Describe)]);
            _cached = new Cached(reports, state, view);
            return view;

            NodeCondition Describe(Member member)
            {
                var id = NodeId.Of(member.UniqueAddress);
                var isAvailable = member.Status == MemberStatus.Up && !state.Unreachable.Contains(member) && NodeId.FormatOf(member) >= Feature.Fitness;
                return new NodeCondition(id, NodeId.NameOf(member), isAvailable, reports.GetValueOrDefault(id).Report ?? NoReport)
                {
                    Service = NodeId.ServiceOf(member), Region = NodeId.LocationOf(member).Region, Resources = NodeId.ResourcesOf(member),
                };
            }
        }
    }

    public static NodeFitness Of(ActorSystem system) => system.Settings.Setup.Get<NodeFitness>().GetOrElse(Unknown);

    public void Receive(FitnessReport report) => ImmutableInterlocked.Update(
        ref _reports, reports => report.IsQuiet ? reports.Remove(report.Node) : reports.SetItem(report.Node, (report, Stopwatch.GetTimestamp())));

    public void SetStoreLost(bool isLost)
    {
        if (isLost) _ = _storeLost.CancelAsync();
        else if (_storeLost.IsCancellationRequested) _storeLost = new();
    }

    public void ForgetOldReports() => ImmutableInterlocked.Update(ref _reports, reports =>
        reports.RemoveRange(reports.Where(one => Stopwatch.GetElapsedTime(one.Value.ReceivedAt) > ReportLifetime).Select(one => one.Key)));

    /// <summary>Published after each checkup of this node.</summary>
    public sealed record Checked;

    private sealed record Cached(object Reports, ClusterEvent.CurrentClusterState State, ClusterFitness View);
}
