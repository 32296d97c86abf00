using AgentNet.Groups;
using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Groups;

public sealed class BiddingTests
{
    private const long ClosesAt = 100;

    private readonly Group _group = new() { Id = "carriers" };
    private long _now = 1;

    public BiddingTests() => Play("Joined a, Joined b, Called");

    [Theory]
    [InlineData("Joined c", "Offered c 1")]
    [InlineData("Offered a 5", "Offered a 4")]
    [InlineData("Offered a 5", "Declined a")]
    [InlineData("Declined a", "Offered a 4")]
    [InlineData("Declined a", "Awarded a")]
    [InlineData("Offered a 5", "Awarded b")]
    [InlineData("Offered a 5", "Completed a")]
    [InlineData("Offered a 5, Left a", "Awarded a")]
    [InlineData("Offered a 5, Awarded a", "Offered b 1")]
    [InlineData("Offered a 5, Awarded a", "Cancelled")]
    [InlineData("Offered a 5, Offered b 6, Awarded a", "Awarded b")]
    [InlineData("Offered a 5, Awarded a, Failed", "Completed")]
    [InlineData("Cancelled", "Offered a 1")]
    [InlineData("Ended", "Offered a 1")]
    public void An_illegal_move_is_refused(string before, string move)
    {
        Play(before);

        Group.Check(Read(move), _group).ShouldNotBeNull().Code.ShouldBe("illegal-move");
    }

    [Theory]
    [InlineData("Offered a 5", " ")]
    [InlineData("Offered a 5, Offered b 4", "Awarded b")]
    [InlineData("Offered b 5, Offered a 5", "Awarded a")]
    [InlineData("Offered a 5, Offered b 4, Lost b", "Awarded a")]
    [InlineData("Declined a, Left b", "Failed ")]
    [InlineData("Offered a 5, Awarded a, Completed", "Ended ")]
    [InlineData("Offered a 5, Awarded a, Failed", " ")]
    public void The_network_makes_the_next_move(string before, string expected)
    {
        Play(before);

        var next = BiddingRules.FindNextMove(_group, _now);
        $"{next?.Change} {next?.AgentId}".ShouldBe(expected);
    }

    [Fact]
    public void After_the_time_to_bid_only_earlier_offers_count()
    {
        Play("Offered a 5");
        _now = ClosesAt;

        Group.Check(Read("Offered b 1"), _group).ShouldNotBeNull().Code.ShouldBe("illegal-move");
        BiddingRules.FindNextMove(_group, _now).ShouldNotBeNull().AgentId.ShouldBe("a");
    }

    [Fact]
    public void Repeated_moves_change_nothing()
    {
        const string moves = "Called, Offered a 5, Declined b, Awarded a, Completed, Ended";
        Play(moves);
        var before = _group.Clone();
        Play(moves);

        _group.ShouldBe(before);
    }

    [Fact]
    public void A_full_group_takes_no_more_state_but_can_delete_some()
    {
        _group.State["large"] = new string('1', 512 << 10);

        Group.Check(new GroupEvent { Change = GroupChange.StateSet, Key = "a", Value = "1" }, _group).ShouldNotBeNull().Code.ShouldBe("payload-too-large");
        Group.Check(new GroupEvent { Change = GroupChange.StateSet, Key = "large", Value = "null" }, _group).ShouldBeNull();
    }

    private void Play(string moves)
    {
        foreach (var move in moves.Split(", ").Select(Read))
        {
            Group.Check(move, _group).ShouldBeNull();
            if (!_group.Knows(move)) _group.Apply(move);
        }
    }

    /// <summary>Reads "CHANGE AGENT PRICE".</summary>
    private GroupEvent Read(string text)
    {
        var words = text.Split(' ');
        var move = new GroupEvent { At = _now, CallId = "order", Change = Enum.Parse<GroupChange>(words[0]), AgentId = words.ElementAtOrDefault(1) ?? "" };
        if (words is [_, _, var price]) move.Price = int.Parse(price);
        if (move.Change != GroupChange.Called) return move;

        var bidders = _group.Members.Select(member => new Bidder { AgentId = member.AgentId });
        move.Call = new GroupCall { Id = move.CallId, ClosesAt = ClosesAt, EndsGroup = true, Bidders = { bidders } };
        return move;
    }
}
