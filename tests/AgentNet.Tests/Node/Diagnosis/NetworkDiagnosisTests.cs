using System.Diagnostics.Metrics;
using AgentNet.Diagnosis;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Tests.Diagnosis;

[NotUnder(Profile.Tenant, "Only operators can ask for a diagnosis.")]
public sealed class NetworkDiagnosisTests : IAsyncLifetime
{
    private readonly LocalCluster _network = new(net => net.AddAgent<Mailer>());

    private TaskClient Tasks => _network.Get<TaskClient>();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Held_tasks_are_reported_once_and_only_while_they_are_held()
    {
        // More than the diagnosis reads.
        const int Count = 105;
        var diagnosis = await StartAsync(ChangedCalls.Hold);
        using var held = new Metric(_network.Get<IMeterFactory>(), "agentnet.tasks.held");

        await Tasks.SubmitAsync([.. Enumerable.Range(1, Count).Select(number => new TaskRequest { Id = $"{number}", Capability = "mail", BatchId = "all" })]);
        await Wait.UntilAsync(() => held.Read(), value => value == Count);

        var finding = (await diagnosis.FindAsync()).ShouldHaveSingleItem();
        finding.Summary.ShouldBe($"{Count} tasks for mail are held");
        finding.Detail.ShouldStartWith($"The newest is {Count}: The step 'send' is used twice");

        await Tasks.CancelAsync(new CancelTasks { BatchId = "all" });
        (await diagnosis.FindAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Readings_that_overlap_a_search_do_not_discard_what_it_has_found()
    {
        var diagnosis = await StartAsync(ChangedCalls.Hold);
        await Tasks.SubmitAsync(new TaskRequest { Id = "letters", Capability = "mail" });
        await Wait.UntilAsync(() => Tasks.GetAsync("letters"), task => task.IsHeld);

        var search = diagnosis.FindAsync();
        await Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            while (!search.IsCompleted) await diagnosis.ReadAsync(CancellationToken.None, withFailures: false);
        }));

        (await diagnosis.FindAsync()).ShouldHaveSingleItem().Summary.ShouldEndWith("held");
    }

    [Fact]
    public async Task The_mistake_of_a_task_that_has_completed_is_reported()
    {
        var diagnosis = await StartAsync(ChangedCalls.Warn);
        using var warnings = new Metric(_network.Get<IMeterFactory>(), "agentnet.code.warnings");

        (await Tasks.RunAsync(new TaskRequest { Id = "letters", Capability = "mail" })).State.ShouldBe(TaskState.Completed);

        var finding = (await diagnosis.FindAsync()).ShouldHaveSingleItem();
        finding.Detail.ShouldStartWith("Once, just now in task letters: The step 'send' is used twice");
        finding.Summary.ShouldContain("mail");
        finding.Command.ShouldBe("agentnet explain step-name-reused");
        await Wait.UntilAsync(() => warnings.Read(), value => value == 1);
    }

    private async Task<NetworkDiagnosis> StartAsync(ChangedCalls changedCalls)
    {
        await _network.StartNodeAsync("", ("AgentNet:Tasks:ChangedCalls", $"{changedCalls}"));
        await _network.StopReleaserAsync();
        await _network.Nodes[0].UntilReadyAsync();
        return new NetworkDiagnosis(_network.Get<Akka.Actor.ActorSystem>(), _network.Get<AgentNet.Registry.AgentRegistry>(), Tasks, TimeProvider.System);
    }

    [Agent("mailer")]
    private sealed class Mailer
    {
        [Capability("mail")]
        public async Task<int> MailAsync(TaskContext context) =>
            await context.Steps.OnceAsync("send", () => Task.FromResult(1)) + await context.Steps.OnceAsync("send", () => Task.FromResult(2));
    }

    /// <summary>Reads an observable metric of one node.</summary>
    private sealed class Metric : IDisposable
    {
        private readonly MeterListener _listener = new();
        private long _sum;

        public Metric(IMeterFactory node, string name)
        {
            _listener.InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter.Scope == node && instrument.Name == name) listener.EnableMeasurementEvents(instrument);
            };
            _listener.SetMeasurementEventCallback<long>((_, value, _, _) => _sum += value);
            _listener.Start();
        }

        /// <summary>Returns the sum over all labels.</summary>
        public long Read()
        {
            _sum = 0;
            _listener.RecordObservableInstruments();
            return _sum;
        }

        public void Dispose() => _listener.Dispose();
    }
}
