using AgentNet.Fitness;
using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Fitness;

public sealed class ReportScheduleTests
{
    private static readonly FitnessReport Well = new();
    private static readonly FitnessReport Slow = new() { Symptom = Symptom.BlockedThreads };
    private static readonly int[] Hundred = [.. Enumerable.Range(0, 100)];

    private readonly ReportSchedule _schedule = new();

    [Fact]
    public void In_a_small_cluster_all_get_each_report_and_three_that_end_it()
    {
        FitnessReport[] reports = [Well, Slow, Slow, Well, Well, Well, Well];
        reports.Select(report => _schedule.Choose(report, Hundred[..30]).Count()).ShouldBe([0, 30, 30, 30, 30, 30, 0]);
    }

    [Fact]
    public void A_symptom_that_comes_and_goes_in_a_large_cluster_is_news_only_once()
    {
        FitnessReport[] reports = [Well, Slow, Slow, Well, Slow, new(Slow) { IsSick = true }];
        reports.Select(report => _schedule.Choose(report, Hundred).Count()).ShouldBe([0, 100, 10, 10, 10, 10]);
    }

    [Fact]
    public void All_nodes_learn_at_once_what_moves_work()
    {
        FitnessReport[] reports =
        [
            Slow, new(Slow) { IsUnfit = true }, new(Slow) { IsUnfit = true, IsLagging = true }, Well, new() { IsDraining = true }, Slow,
            new() { Symptom = Symptom.NoStore },
        ];
        reports.Select(report => _schedule.Choose(report, Hundred).Count()).ToList().ShouldAllBe(count => count == 100);
    }

    [Fact]
    public void Each_node_gets_a_repetition_and_the_end_of_a_symptom_within_ten_seconds()
    {
        _schedule.Choose(Slow, Hundred);
        Send(Slow, seconds: 10).ShouldBe(Hundred, ignoreOrder: true);
        Send(Well, seconds: 10).ShouldBe(Hundred, ignoreOrder: true);
        Send(Well, seconds: 10).ShouldBeEmpty();

        List<int> Send(FitnessReport report, int seconds) => [.. Enumerable.Range(0, seconds).SelectMany(_ => _schedule.Choose(report, Hundred))];
    }
}
