using AgentNet.Cli.Commands;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
[Trait("Suite", "Smoke")]
public sealed class PbmCommandTests(TestNode node)
{
    [Theory]
    [InlineData("cluster show", @"^akka\.tcp://agentnet@127\.0\.0\.1:\d+ \| \[\S+,node-n1\] \| up \|  \| \S+\nCount: 1 nodes\n$")]
    [InlineData("cluster status", @"node-n1\] \| up ")]
    [InlineData("cluster leader", @"node-n1\] \| up ")]
    [InlineData("cluster down-unreachable", "^Count: 0 nodes\n$")]
    [InlineData("actor hierarchy -s /user/agents -d 1", "^/user/agents\n(/user/agents/.+\n)*/user/agents/tester-1\n")]
    [InlineData("actor hierarchy -d 1", "^/\n/system\n/user\n$")]
    public async Task It_prints_what_pbm_prints(string command, string expected)
    {
        await node.RunUntilAsync("tester-1", "pbm", "actor", "hierarchy", "-s", "/user/agents", "-d", "1");

        (await node.RunAsync(["pbm", .. command.Split(' ')])).Output.ShouldMatch(expected);
    }

    [Theory]
    [InlineData("10.0.0.7:9110", "http://10.0.0.7:8080/")]
    [InlineData("shop:5000", "http://shop:5000/")]
    public void A_leading_host_is_the_node_to_ask(string host, string url) =>
        PbmCommand.MoveHost(["pbm", host, "cluster", "show"]).ShouldBe(["pbm", "cluster", "show", "--url", url]);

    [Fact]
    public async Task Shard_regions_are_counted_and_their_agents_found()
    {
        var regions = (await node.RunAsync("pbm", "cluster-sharding", "regions")).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        regions[1].ShouldBe($"{regions[0]}-conversations");

        (await node.RunAsync("pbm", "cluster-sharding", "region-stats", "-r", regions[0])).Output.ShouldMatch(@"\[coordinator\]\(\S+\) \| shards: \d+ \| entities: \d+");
        (await node.RunAsync("pbm", "cluster-sharding", "locate-entity", "-r", regions[0], "-e", "tester-1")).Output.ShouldContain("| entity: tester-1");
        (await node.RunAsync("pbm", "cluster-sharding", "locate-entity", "-r", regions[0], "-e", "nobody-1")).Error.ShouldContain("(unknown-agent)");

        await node.RunAsync("chat", "tester", "Ada", "--as", "located", "--capability", "greet");
        (await node.RunAsync("pbm", "cluster-sharding", "locate-entity", "-r", regions[1], "-e", "tester@located")).Output.ShouldContain("| entity: tester@located");
        await node.RunAsync("forget", "tester@located");
    }

    [Theory]
    [InlineData("cluster-sharding region-stats -r x", "(unknown-region)")]
    [InlineData("actor hierarchy -s /user/nobody", "(unknown-actor)")]
    [InlineData("cluster leave n7", "(unknown-member)")]
    [InlineData("cluster down -a akka.tcp://agentnet@10.0.0.7:4053", "(unknown-member)")]
    [InlineData("cluster down", "(invalid-request)")]
    [InlineData("cluster leave ", "(invalid-request)")]
    [InlineData("cluster join akka.tcp://agentnet@10.0.0.7:4053", "(already-member)")]
    public async Task What_does_not_exist_is_refused(string command, string code) =>
        (await node.RunAsync(["pbm", .. command.Split(' ')])).Error.ShouldContain(code);
}
