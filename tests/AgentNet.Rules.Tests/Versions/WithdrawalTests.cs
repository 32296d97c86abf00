using AgentNet.Messages;
using AgentNet.Versions;
using Xunit.Abstractions;

namespace AgentNet.Rules.Tests.Versions;

/// <summary>Simulates rollouts, which are checked after every task. docs/benchmarks.md has the output.</summary>
public sealed class WithdrawalTests(ITestOutputHelper output)
{
    private const int Rollouts = 1000;

    [Theory]
    [InlineData(0.05, 10, 10_000)]
    [InlineData(0.2, 50, 1000)]
    public void An_equal_version_stays_and_one_that_fails_three_times_as_often_is_withdrawn(double failureRate, int share, int tasks)
    {
        CountWithdrawn("equal", share, tasks, (random, _) => (random.NextDouble() < failureRate, null)).ShouldBeLessThan(50);
        CountWithdrawn("3 times the failures", share, tasks, (random, isNew) => (random.NextDouble() < failureRate * (isNew ? 3 : 1), null))
            .ShouldBeGreaterThan(950);
    }

    [Fact]
    public void Costs_are_compared_although_some_tasks_cost_far_more_than_others()
    {
        CountWithdrawn("equal", 50, 1500, (random, _) => (false, CostOf(random))).ShouldBeLessThan(50);
        CountWithdrawn("3 times the cost", 50, 1500, (random, isNew) => (false, CostOf(random) * (isNew ? 3 : 1))).ShouldBeGreaterThan(950);

        static double CostOf(Random random) => 0.01 * Math.Pow(100, random.NextDouble());
    }

    [Fact]
    public void A_version_is_not_worse_because_its_results_come_first()
    {
        var evidence = SequentialTest.Begin();
        for (var number = 0; number < 2000; number++)
        {
            SequentialTest.Add(evidence, isCandidate: number < 1000, value: 1);
            SequentialTest.IsWorse(evidence, risk: 0.05).ShouldBeFalse();
        }
    }

    [Fact]
    public void A_version_that_breaks_after_a_good_start_is_withdrawn_soon()
    {
        var evidence = SequentialTest.Begin();
        for (var number = 0; number < 200_000; number++) SequentialTest.Add(evidence, isCandidate: number % 2 == 0, value: number % 20 < 2 ? 1 : 0);
        SequentialTest.IsWorse(evidence, risk: 0.01).ShouldBeFalse();

        for (var number = 0; number < 120; number++) SequentialTest.Add(evidence, isCandidate: number % 2 == 0, value: number % 2 == 0 ? 1 : 0);
        SequentialTest.IsWorse(evidence, risk: 0.01).ShouldBeTrue();
    }

    [Fact]
    public void Equal_scores_stay_and_clearly_lower_ones_are_withdrawn()
    {
        CountLower(0.8).ShouldBeLessThan(20);
        CountLower(0.5).ShouldBeGreaterThan(950);

        int CountLower(double approval) => Count($"thumbs up: {approval} against 0.8", random =>
        {
            var (own, others) = (0, 0);
            for (var count = 1; count <= 500; count++)
            {
                own += random.NextDouble() < approval ? 1 : 0;
                others += random.NextDouble() < 0.8 ? 1 : 0;
                if (ScoreTest.IsWorse((count, own), (count, others))) return count;
            }

            return null;
        });
    }

    private int CountWithdrawn(string name, int share, int tasks, Func<Random, bool, (bool HasFailed, double? Cost)> run) => Count(name, random =>
    {
        var (rollout, onNew) = (new Rollout(), 0);
        for (var task = 0; task < tasks; task++)
        {
            var isNew = random.Next(100) < share;
            var (hasFailed, cost) = run(random, isNew);
            if (isNew) onNew++;
            if (RolloutTrial.Add(rollout, "greet", isNew, hasFailed, cost: cost) is not null) return onNew;
        }

        return null;
    });

    /// <param name="simulate">Returns the number of results of the new version until it was withdrawn, or null.</param>
    private int Count(string name, Func<Random, int?> simulate)
    {
        var random = new Random(51);
        var withdrawn = Enumerable.Range(0, Rollouts).Select(_ => simulate(random)).OfType<int>().Order().ToList();
        output.WriteLine($"{name}: {withdrawn.Count} of {Rollouts} withdrawn, half of them within {withdrawn.ElementAtOrDefault(withdrawn.Count / 2)} results");
        return withdrawn.Count;
    }
}
