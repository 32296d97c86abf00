using AgentNet.Groups;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Tasks;

namespace AgentNet.Tests.Groups;

public sealed class BiddingClientTests
{
    [Fact]
    public async Task The_lowest_offer_gets_the_work_and_the_group_ends_when_it_is_done()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, net => net.AddAgent<Carrier>());
        var (groups, bidding, tasks) = (network.Get<GroupClient>(), network.Get<BiddingClient>(), network.Get<TaskClient>());
        var last = new BiddingOptions { EndsGroup = true };
        await groups.CreateAsync("carriers");
        await RefusesAsync("illegal-move", () => bidding.CallAsync("carriers", "early", "ship", 3));
        foreach (var name in (string[])["dear", "cheap", "busy", "broken"]) await groups.JoinAsync("carriers", $"carrier@{name}");
        await groups.SetStateAsync("carriers", "depot", "Oslo");
        await RefusesAsync("schema-violation", () => bidding.CallAsync("carriers", "odd", "ship", "heavy"));
        await RefusesAsync("unknown-call", () => bidding.CancelAsync("carriers", "odd"));

        await bidding.CallAsync("carriers", "empty", "ship", 0, last);
        await Wait.UntilAsync(() => bidding.GetAsync("carriers", "empty"), call => call.State == CallState.Failed);
        await bidding.CallAsync("carriers", "order", "ship", 3, last);
        await Wait.UntilAsync(() => groups.GetAsync("carriers"), group => group.HasEnded);

        var done = await bidding.CallAsync("carriers", "order", "ship", 3, last);
        done.Bidders.Select(bidder => bidder.Declined ? -1 : bidder.Price).ShouldBe([30d, 6, -1, -1]);
        done.Winner.ShouldBe("carrier@cheap");
        (await tasks.ReadAsync<string>((await tasks.WaitAsync(done.TaskId)).Result)).ShouldEndWith("cheap ships 3 kg from Oslo");
        await RefusesAsync("duplicate-id", () => bidding.CallAsync("carriers", "order", "ship", 4, last));
        await RefusesAsync("group-ended", () => groups.SetStateAsync("carriers", "depot", "Bergen"));
    }

    [Fact]
    public async Task A_member_without_a_handler_for_calls_answers_with_no_bid()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, net => net.AddAgent("clerk", "file", (string text) => text));
        var call = new AgentMessage { AgentId = "clerk@ada", Type = CallForBids.MessageType, IsForAll = true };

        var reply = await network.Get<MessageClient>().RequestAsync(call);

        (reply.Problem, reply.Content.Inline.ToStringUtf8()).ShouldBe((null, "null"));
    }

    private static async Task RefusesAsync(string code, Func<Task> request) => (await Should.ThrowAsync<AgentNetException>(request)).Code.ShouldBe(code);

    [Agent("carrier")]
    private sealed class Carrier(GroupClient groups)
    {
        [MessageHandler(CallForBids.MessageType)]
        public Bid Quote(CallForBids call, MessageContext context) => context.AgentId.Split('@', '~')[^1] switch
        {
            "dear" => Bid.Offer(10 * call.Input!.Value.GetInt32()),
            "cheap" => Bid.Offer(2 * call.Input!.Value.GetInt32()),
            "busy" => Bid.Decline("All trucks are out."),
            _ => throw new InvalidOperationException("The price list is missing."),
        };

        [Capability("ship")]
        public async Task<string> ShipAsync(int weight, TaskContext context) => weight > 0
            ? $"{context.AgentId} ships {weight} kg from {await groups.GetStateAsync<string>("carriers", "depot")}"
            : throw new PermanentTaskException("empty", "There is nothing to ship.");
    }
}
