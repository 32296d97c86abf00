using AgentNet.Agents;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Agents;

public sealed class WakeShareTests
{
    private const int Nodes = 50;

    private readonly FakeTimeProvider _clock = new();
    private readonly List<string> _missing = [.. Enumerable.Range(1, 500).Select(number => $"writer-{number}")];

    [Fact]
    public void Each_of_many_missing_agents_is_woken_by_one_node()
    {
        var shares = Enumerable.Range(0, Nodes).Select(node => new WakeShare(_clock).Choose(_missing, node, Nodes).ToList()).ToList();

        shares.SelectMany(share => share).ShouldBe(_missing, ignoreOrder: true);
        shares.Max(share => share.Count).ShouldBeLessThan(30);
    }

    [Fact]
    public void A_few_missing_agents_are_woken_by_all_nodes() => new WakeShare(_clock).Choose(_missing[..4], node: 7, Nodes).ShouldBe(_missing[..4]);

    [Fact]
    public void A_node_wakes_the_share_of_others_only_while_no_agent_starts()
    {
        var share = new WakeShare(_clock);
        var own = share.Choose(_missing, node: 7, Nodes).ToList();

        _clock.Advance(2 * WakeShare.ProgressTimeout);

        share.Choose(_missing, node: 7, Nodes).ShouldBe(_missing);
        share.Choose(_missing[1..], node: 7, Nodes).ShouldBeSubsetOf(own);
    }
}
