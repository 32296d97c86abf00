namespace AgentNet.Gateway.Tests.Cluster;

[Collection(nameof(GatewayNode))]
[NotUnder(Profile.Replicated, "A replicated store admits only the nodes of its list.")]
[NotUnder(Profile.SecondTenant, "Nodes belong to the whole network.")]
public sealed class JoinTests(GatewayNode node)
{
    [Fact]
    public async Task Two_programs_use_each_others_agents_until_one_has_left_for_good()
    {
        using var folder = new TemporaryFolder();
        await using (var other = await GatewayNode.StartAsync(
            folder.Path, net => net.AddAgent("shouter", "shout", (string text) => text.ToUpperInvariant()), [("AgentNet:Service", "other"), .. node.JoinSettings]))
        {
            await Wait.UntilAsync(() => node.GetAsync("/v1/agents?capability=shout"), found => found["agents"]!.AsArray().Count > 0);

            (await node.PostAsync("/v1/tasks?wait=true", new { capability = "shout", input = "hello" }))["result"]!.ToString().ShouldBe("HELLO");
            (await node.GetAsync("/v1/cluster"))["members"]!.AsArray().Count.ShouldBe(2);
            await other.StopAsync();
        }

        await Wait.UntilAsync(() => node.GetAsync("/v1/agents?name=shouter&status=any"), found => found["agents"]!.AsArray().Count == 0);
        (await node.PostAsync("/v1/tasks", new { capability = "shout", input = "hello" }))["code"]!.ToString().ShouldBe("unknown-capability");
    }

    [Fact]
    public async Task An_agent_that_only_a_newer_build_has_comes_and_goes_with_it()
    {
        await using (var newer = await GatewayNode.StartAsync(
            "unused",
            net => net.AddAgent<TestAgent>().AddAgent<SickAgent>().AddAgent("singer", "sing", (string song) => $"La {song}"),
            [("AgentNet:Version", "99.0.0"), .. node.JoinSettings]))
        {
            await Wait.UntilAsync(() => node.GetAsync("/v1/agents?capability=sing"), found => found["agents"]!.AsArray().Count > 0);

            (await node.PostAsync("/v1/tasks?wait=true", new { capability = "sing", input = "la" }))["result"]!.ToString().ShouldBe("La la");
            await Wait.UntilAsync(
                () => node.GetAsync("/v1/cluster"),
                cluster => cluster["members"]!.AsArray().Any(one => $"{one!["version"]} {one["release"]}" == $"99.0.0 {Node.NodeReleases.Own}"));
            await newer.StopAsync();
        }

        await Wait.UntilAsync(() => node.GetAsync("/v1/agents?name=singer&status=any"), found => found["agents"]!.AsArray().Count == 0);
        (await node.PostAsync("/v1/tasks", new { capability = "sing", input = "la" }))["code"]!.ToString().ShouldBe("unknown-capability");
    }

    [Fact]
    public async Task The_same_program_with_other_agents_is_refused()
    {
        var refused = await Should.ThrowAsync<AgentNetException>(() => GatewayNode.StartAsync(
            "unused", net => net.AddAgent("shouter", "shout", (string text) => text.ToUpperInvariant()), node.JoinSettings));

        refused.Code.ShouldBe("service-mismatch");
        refused.Message.ShouldContain("tester");
    }

    [Fact]
    public async Task Another_program_cannot_have_an_agent_of_the_same_name()
    {
        var refused = await Should.ThrowAsync<AgentNetException>(() => GatewayNode.StartAsync(
            "unused", net => net.AddAgent<TestAgent>(), [("AgentNet:Service", "other"), .. node.JoinSettings]));

        refused.Code.ShouldBe("agent-taken");
        refused.Message.ShouldContain("tester");
    }
}
