using AgentNet.AI.Evaluation.Scores;
using AgentNet.Node.Versions;
using AgentNet.Scores;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Tests.Versions;

public sealed class ScoreComparisonTests
{
    [Fact]
    public void A_tenant_decides_if_it_alone_lowers_the_new_version_or_raises_the_old_one()
    {
        var lowered = new ScoreComparison([Sums("1.1", "fair", 200, 0.9), Sums("1.1", "loud", 5000, 0)], [Sums("1.0", "fair", 200, 0.9)]);
        var raised = new ScoreComparison([Sums("1.1", "fair", 200, 0.5)], [Sums("1.0", "fair", 200, 0.5), Sums("1.0", "loud", 5000, 1)]);

        foreach (var comparison in (ScoreComparison[])[lowered, raised])
        {
            comparison.IsWorse(comparisons: 1).ShouldBeTrue();
            comparison.FindDecidingTenant(comparisons: 1).ShouldNotBeNull();
        }
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("", "b")]
    public void No_tenant_decides_if_others_agree(string one, string other)
    {
        var comparison = new ScoreComparison(
            [Sums("1.1", one, 200, 0.1), Sums("1.1", other, 200, 0.1)], [Sums("1.0", one, 200, 0.9), Sums("1.0", other, 200, 0.9)]);

        (comparison.IsWorse(comparisons: 1), comparison.FindDecidingTenant(comparisons: 1)).ShouldBe((true, null));
    }

    [Fact]
    public async Task The_store_sums_the_scores_of_each_tenant_and_knows_whether_others_have_tasks()
    {
        await using var network = await LocalCluster.StartAsync(1, net => net.AddAgent("greeter", "greet", (string name) => name));
        var store = network.Get<ScoreStore>();

        await VoteAsync("loud");
        await Wait.UntilAsync(() => HasOthersAsync("fair"));
        (await HasOthersAsync("loud")).ShouldBeFalse();

        await VoteAsync("");
        await Wait.UntilAsync(() => HasOthersAsync("loud"));
        var byTenant = await store.SumByTenantAsync(DateTimeOffset.UnixEpoch, CancellationToken.None);
        byTenant.Select(sums => $"{sums.Tenant} {sums.Count}").ShouldBe([" 1", "loud 1"]);
        (await store.SumAsync(DateTimeOffset.UnixEpoch, CancellationToken.None)).ShouldHaveSingleItem().Count.ShouldBe(2);

        Task<bool> HasOthersAsync(string tenant) => store.HasOtherTenantsAsync(tenant, DateTimeOffset.UnixEpoch, CancellationToken.None);

        async Task VoteAsync(string tenant)
        {
            using var scope = Tenant.UseOrAll(tenant);
            await network.Get<TaskClient>().CallAsync<string>("greet", "Ada", new() { Id = "a" });
            await network.Get<ScoreClient>().VoteAsync("a", isUp: true);
        }
    }

    private static ScoreSums Sums(string version, string tenant, int count, double mean) =>
        new("greet", version, "vote", count, count * mean, count * mean) { Tenant = tenant };
}
