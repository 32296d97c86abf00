using AgentNet.Workers.HostedWorkers;

namespace AgentNet.Tests.HostedWorkers;

public sealed class SilenceWatchTests
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(20);

    private SilenceWatch _watch = new();
    private TimeSpan? _startTimeout;

    [Fact]
    public void A_program_is_ended_when_it_is_silent_beyond_its_lease()
    {
        Fetch();

        Pass(20).ShouldBeNull();
        Pass(1).ShouldBe("The program was silent for 20 s, and was ended");
    }

    [Fact]
    public void A_busy_program_that_renews_its_lease_goes_on()
    {
        Fetch();
        for (var renewals = 0; renewals < 1000; renewals++)
        {
            Pass(5).ShouldBeNull();
            Send();
        }
    }

    [Fact]
    public void An_outage_of_the_node_is_not_the_fault_of_the_program()
    {
        Fetch();
        _watch.BeginRequest();
        Pass(3600).ShouldBeNull("it waits for its answer");

        _watch.EndRequest(hasNodeFailed: true);
        Pass(120).ShouldBeNull("it may back off");
        Pass(1).ShouldNotBeNull();
    }

    [Fact]
    public void A_program_that_never_connects_is_ended_only_after_its_start_timeout()
    {
        Pass(3600).ShouldBeNull();

        (_watch, _startTimeout) = (new(), TimeSpan.FromMinutes(5));
        Pass(300).ShouldBeNull();
        Pass(1).ShouldStartWith("The program has asked for no task within 300 s");
    }

    [Fact]
    public void A_service_needs_to_send_nothing()
    {
        _startTimeout = TimeSpan.FromMinutes(5);
        _watch.NoteService();

        Pass(3600).ShouldBeNull();
    }

    [Fact]
    public void A_program_that_blocks_after_each_start_gets_more_time()
    {
        foreach (var limit in (int[])[20, 40, 80, 160, 160])
        {
            Fetch();
            Pass(limit).ShouldBeNull();
            Pass(1).ShouldNotBeNull();
            _watch = new(_watch.Hangs);
        }

        // After a long run, earlier hangs no longer count.
        _watch.BeginRequest();
        Pass(600);
        _watch.EndRequest(hasNodeFailed: false);
        Fetch();
        Pass(21).ShouldNotBeNull();
        _watch.Hangs.ShouldBe(1);
    }

    private string? Pass(int seconds) => _watch.Advance(TimeSpan.FromSeconds(seconds), Lease, _startTimeout);

    private void Fetch()
    {
        _watch.NoteFetch();
        Send();
    }

    private void Send()
    {
        _watch.BeginRequest();
        _watch.EndRequest(hasNodeFailed: false);
    }
}
