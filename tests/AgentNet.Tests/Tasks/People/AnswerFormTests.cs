using System.ComponentModel.DataAnnotations;
using AgentNet.Tasks.People;

namespace AgentNet.Tests.Tasks.People;

public sealed class AnswerFormTests
{
    private enum Way
    {
        Card,
        Voucher,
    }

    [Theory]
    [InlineData("""{ "amount": 80.5, "way": "card" }""", """{"amount":80.5,"way":"card"}""")]
    [InlineData("amount: 80\r\n\r\nWay = voucher\nnote: 17\nurgent: Yes", """{"amount":80,"way":"voucher","note":"17","urgent":true}""")]
    [InlineData("note: see https://shop.example/?a=b\namount=1\nway=card\nurgent:", """{"note":"see https://shop.example/?a=b","amount":1,"way":"card"}""")]
    public void A_record_is_JSON_or_a_line_for_each_field(string text, string json) => Read<Refund>(text).ShouldBe(json);

    [Theory]
    [InlineData("""{"way":"card"}""", "[\"amount\"]")]
    [InlineData("""{"amount":"a lot","way":"card"}""", "/amount:")]
    [InlineData("""{"amount":501,"way":"card"}""", "/amount:")]
    [InlineData("""{"amount":1,"way":"Cash"}""", "/way: must be one of card, voucher")]
    [InlineData("""{"amount":1,"way":"card","noet":""}""", "/noet: there is no such field")]
    [InlineData("""{"amount":1,"way":"card","until":"soon"}""", "/until:")]
    [InlineData("""{"amount":1,"way":"card","amount":9000}""", "has a field twice")]
    [InlineData("""{"amount":1,"way":"card","note":"\ud800"}""", "does not fit")]
    [InlineData("""{"amount":1""", "not valid JSON")]
    [InlineData("amount: 1\nway: card\nAmount: 2", "'Amount' is given twice")]
    [InlineData("amount: 1\nway: card\nthanks", "names no field")]
    [InlineData("yes", "names none of the fields")]
    [InlineData("null", "names none of the fields")]
    [InlineData("", "names none of the fields")]
    public void An_answer_that_does_not_fit_is_refused_with_its_field(string text, string problem)
    {
        var refused = Should.Throw<AgentNetException>(() => Read<Refund>(text));

        refused.Code.ShouldBe("invalid-answer");
        refused.Message.ShouldContain(problem);
        refused.Message.ShouldContain(
            "has the fields amount (a number), way (card or voucher), note (a text, optional), urgent (yes or no, optional), until (a date");
    }

    [Fact]
    public void A_single_value_needs_no_name()
    {
        Read<bool>("No").ShouldBe("false");
        Read<Way>(" voucher ").ShouldBe("\"voucher\"");
        Read<int>("17").ShouldBe("17");
        Read<string>("17").ShouldBe("\"17\"");
        Read<int[]>("[1, 2]").ShouldBe("[1,2]");
        Read<Decision>("yes").ShouldBe("""{"approved":true}""");
        StoredAnswer<bool>.FormOf(new()).Choices.ShouldBe(["yes", "no"]);
        StoredAnswer<Way>.FormOf(new()).Choices.ShouldBe(["card", "voucher"]);
    }

    [Fact]
    public void A_value_that_its_type_cannot_hold_is_refused()
    {
        Refuse<int>("3000000000");
        Refuse<int>("1.5");
        Refuse<decimal>("1e40");
        Refuse<decimal>("1,5");
        Refuse<decimal?>("null");
        Refuse<Guid>("17");
        Refuse<DateTimeOffset>("tomorrow");
        Refuse<TimeSpan>("long");
        Refuse<bool>("perhaps");

        static void Refuse<T>(string text) => Should.Throw<AgentNetException>(() => Read<T>(text), text).Code.ShouldBe("invalid-answer");
    }

    /// <summary>Checks that the agent can read what the form accepts.</summary>
    private static string Read<T>(string text) => new StoredAnswer<T>(new AnswerForm(StoredAnswer<T>.FormOf(new()).Schema).Read(text)).Text;

    private sealed record Refund([Range(1, 500)] decimal Amount, Way Way, string? Note = null, bool Urgent = false, DateOnly? Until = null);

    private sealed record Decision(bool Approved, string? Note = null);
}
