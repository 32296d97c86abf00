using AgentNet.Agents;
using AgentNet.Groups;
using AgentNet.Messages;

namespace AgentNet.Tests.Groups;

[Trait("Suite", "Smoke")]
public sealed class GroupClientTests
{
    [Fact]
    public async Task A_message_to_a_group_tells_who_received_it()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, AddAgents);
        var groups = network.Get<GroupClient>();
        await groups.CreateAsync("artists");
        foreach (var agent in (string[])["painter-1", "painter-2", "poet-1", "poet@ann"]) await groups.JoinAsync("artists", agent);
        await groups.LeaveAsync("artists", "painter-2");

        var replies = await groups.SendAsync("artists", "greet", "Hello", sender: "painter-1");

        replies.Select(reply => (reply.AgentId, reply.Problem?.Code)).ShouldBe([("poet-1", null), ("poet@ann", null)]);
        replies = await groups.SendAsync("artists", "paint");
        replies.Select(reply => (reply.AgentId, reply.Problem?.Code)).ShouldBe([("painter-1", null), ("poet-1", "unknown-message"), ("poet@ann", "unknown-message")]);
    }

    [Fact]
    public async Task Long_texts_are_limited_and_the_list_has_all_groups()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, AddAgents);
        var groups = network.Get<GroupClient>();
        (await Should.ThrowAsync<AgentNetException>(groups.CreateAsync("long", new string('x', 10_001)))).Code.ShouldBe("invalid-request");
        var ids = Enumerable.Range(10, 40).Select(number => $"g{number}").ToList();
        await Task.WhenAll(ids.Select(id => groups.CreateAsync(id, new string('語', 10_000))));

        (await groups.GetAllAsync()).Select(group => group.Id).ShouldBe(ids);
        (await groups.EndAsync("g10", new string('x', 100_000))).History[^1].Reason.Length.ShouldBe(1003);
    }

    [Fact]
    public void A_page_of_groups_is_filtered_and_fits_a_frame_even_if_earlier_versions_have_stored_long_purposes()
    {
        var purpose = new string('x', 1_500_000);
        List<Group> all = [new() { Id = "a~mine" }, .. Enumerable.Range(100, 500).Select(number => new Group { Id = $"b~{number}", Purpose = purpose })];

        Group.Find(all, new GetGroups { Tenant = "a", AfterId = "" }).Groups.ShouldHaveSingleItem().Id.ShouldBe("a~mine");
        var page = Group.Find(all, new GetGroups { Tenant = "b", AfterId = "b~100" });
        (page.Groups[0].Id, page.IsCut).ShouldBe(("b~101", true));
        page.CalculateSize().ShouldBeLessThan(2 << 20);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_collaboration_replaces_whom_it_loses_and_survives_a_restart()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, AddAgents);
        await network.Get<GroupClient>().CreateAsync("comic", "A comic", ["paint", "paint", "write"]);
        var members = await WaitForMembersAsync(3);

        await network.Get<AgentClient>().PauseAsync(members[0]);
        await Wait.UntilAsync(() => WaitForMembersAsync(3), value => !value.Contains(members[0]));
        members = await WaitForMembersAsync(3);
        await network.RestartAsync();

        (await WaitForMembersAsync(3)).ShouldBe(members);
        await network.Get<GroupClient>().EndAsync("comic", "Printed");
        (await network.Get<GroupClient>().GetAsync("comic")).History[^1].Reason.ShouldBe("Printed");

        async Task<List<string>> WaitForMembersAsync(int count)
        {
            var group = await Wait.UntilAsync(() => network.Get<GroupClient>().GetAsync("comic"), group => group.Members.Count == count);
            return [.. group.Members.Select(member => member.AgentId)];
        }
    }

    [Fact]
    public async Task An_agent_may_refuse_an_invitation()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, AddAgents);
        var groups = network.Get<GroupClient>();
        await groups.CreateAsync("party", "Gossip", ["write"]);

        await Wait.UntilAsync(() => groups.GetAsync("party"), value => value.History.Count(happened => happened.Change == GroupChange.Refused) == 2);

        (await groups.GetAsync("party")).FindGaps().ShouldBe(["write"]);
    }

    private static void AddAgents(AgentNetBuilder net) => net.AddAgent<Painter>().AddAgent<Poet>();

    [Agent("painter")]
    private sealed class Painter
    {
        [Capability("paint")]
        public string Paint() => "A picture";
    }

    [Agent("poet", Instances = 2)]
    private sealed class Poet
    {
        [Capability("write")]
        public string Write() => "A poem";

        [MessageHandler("greet")]
        public string Greet(string greeting) => greeting;

        [MessageHandler(GroupInvitation.MessageType)]
        public bool Accepts(GroupInvitation invitation) => invitation.Purpose != "Gossip";
    }
}
