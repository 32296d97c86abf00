using AgentNet.Agents.Contexts;
using AgentNet.Messages;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Agents.Running;

public sealed class PendingStepsTests
{
    private readonly RecordStep _record = new() { Step = new TaskStep { Name = "answer" }, Outcome = new ModelOutcome { CountedTokens = 7 } };
    private readonly FakeTimeProvider _clock = new();
    private readonly List<RecordStep> _sentAlone = [];
    private readonly PendingSteps _steps;

    public PendingStepsTests() => _steps = new PendingSteps(_clock);

    [Fact]
    public async Task A_step_that_another_request_has_stored_is_not_sent_again()
    {
        var reporting = ReportAsync();
        var batch = _steps.Take()!;
        batch.Records.ShouldBe([_record]);
        batch.MarkStored();

        await reporting;
        _sentAlone.ShouldBeEmpty();
        _steps.Take().ShouldBeNull();
    }

    [Fact]
    public async Task A_step_goes_alone_if_no_request_follows()
    {
        var reporting = ReportAsync();
        _clock.Advance(TimeSpan.FromMilliseconds(100));

        await reporting;
        _sentAlone.ShouldBe([_record]);
    }

    [Fact]
    public async Task A_step_that_was_received_but_not_stored_is_repeated_without_its_outcome()
    {
        var reporting = ReportAsync();
        _steps.Take()!.MarkReceived();

        await Wait.UntilAsync(() =>
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            return reporting.IsCompleted;
        });
        _sentAlone.ShouldBe([new RecordStep(_record) { Outcome = null }]);
    }

    [Fact]
    public async Task The_step_of_a_cancelled_attempt_goes_at_once()
    {
        using var stop = new CancellationTokenSource();
        var reporting = ReportAsync(stop.Token);
        _steps.Take();
        await stop.CancelAsync();

        await reporting;
        _sentAlone.ShouldBe([_record]);
    }

    private Task ReportAsync(CancellationToken stop = default) =>
        _steps.ReportAsync(_record, mayWait: true, record => Task.Run(() => _sentAlone.Add(record), CancellationToken.None), stop);
}
