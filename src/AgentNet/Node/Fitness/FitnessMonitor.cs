using AgentNet.Common;
using AgentNet.Fitness;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Node.Fitness;

/// <summary>Examines this node each second, and tells all others unless it is well. It has its own thread, since the pool may be the fault.</summary>
internal sealed class FitnessMonitor(NodeFitness fitness, NodeExaminer examiner, AgentNetOptions options, ILogger<FitnessMonitor> logger)
{
    private const string ReceiverName = "agentnet-fitness";

    // A process is slow while it compiles its code.
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(10);

    // A step that has finished meanwhile is stored if the database returns, and runs again otherwise.
    private static readonly TimeSpan TimeWithoutStore = TimeSpan.FromSeconds(8);

    private readonly ReportSchedule _schedule = new();
    private TimeSpan _upFor;
    private TimeSpan _withoutStore;
    private bool _isSymptomLogged;

    public void Start(ActorSystem system)
    {
        fitness.Cluster = Cluster.Get(system);
        system.ActorOf(Props.Create<Receiver>(fitness).WithDispatcher(NodeFitness.Dispatcher), ReceiverName);
        new Thread(() => Run(system)) { IsBackground = true, Name = "AgentNet fitness" }.UnsafeStart();
    }

    private void Run(ActorSystem system)
    {
        var judge = new FitnessJudge(fitness.Self, options.Health.StepAside);
        while (examiner.Examine(system.WhenTerminated) is { } checkup)
        {
            try
            {
                Report(system, judge.Judge(Screen(checkup), fitness.View));
                (fitness.WellFor, fitness.IsLate) = (judge.WellFor, judge.IsLate);
                _withoutStore = fitness.HasSteppedAside && checkup.Symptom == Symptom.NoStore ? _withoutStore + checkup.Duration : TimeSpan.Zero;
                fitness.SetStoreLost(_withoutStore >= TimeWithoutStore);
                system.EventStream.Publish(new NodeFitness.Checked());
            }
            catch (Exception failure) when (failure is OutOfMemoryException or InvalidOperationException)
            {
                // The node is short of memory, or has just ended. An exception on this thread would end the application too.
            }
        }
    }

    private Checkup Screen(Checkup checkup)
    {
        _upFor = fitness.Cluster!.SelfMember.Status == MemberStatus.Up ? _upFor + checkup.Duration : TimeSpan.Zero;
        return _upFor >= WarmUpTime || (_upFor > TimeSpan.Zero && checkup.Symptom == Symptom.NoStore) ? checkup : new Checkup(checkup.Duration);
    }

    private void Report(ActorSystem system, FitnessReport report)
    {
        report.IsDraining = fitness.IsDraining;

        // Without the store all writers fail, and the symptom says why.
        if (report.Symptom == Symptom.NoStore && report.IsSick) fitness.Writers.Clear();
        report.Writers.Add(fitness.Writers.FindFailing());
        Log(fitness.Own, report);
        fitness.Receive(report);
        fitness.ForgetOldReports();

        foreach (var member in _schedule.Choose(report, fitness.Cluster!.State.Members))
        {
            if (member.UniqueAddress != fitness.Cluster.SelfUniqueAddress && NodeId.FormatOf(member) >= Feature.Fitness)
                system.ActorOn(member, ReceiverName).Tell(report);
        }
    }

    private void Log(FitnessReport before, FitnessReport now)
    {
        if (now.IsUnfit && !before.IsUnfit)
            logger.LogWarning("{Node} {Symptom}, and steps aside: other nodes take its new work. {Detail}", options.Name, now.Complaint, now.Detail);
        else if (before.IsUnfit && !now.IsUnfit)
            logger.LogInformation("{Node} takes work again, since {Reason}.", options.Name, now.IsSick ? "the other nodes are no better" : "it has recovered");
        else if (now.IsSick && !_isSymptomLogged && now.Symptom != Symptom.NoStore)
            logger.LogWarning("{Node} {Symptom}. {Detail}", options.Name, now.Complaint, now.Detail);
        _isSymptomLogged = now.IsSick || (_isSymptomLogged && now.Symptom != Symptom.None);

        foreach (var writer in now.Writers.ExceptBy(before.Writers.Select(known => known.Name), writer => writer.Name))
            logger.LogWarning("{Node} has failed to write {Writer} for {Seconds} s: {Reason}", options.Name, writer.Name, writer.Seconds, writer.Reason);
    }

    private sealed class Receiver : ReceiveActor
    {
        public Receiver(NodeFitness fitness) => Receive<FitnessReport>(fitness.Receive);
    }
}
