using System.Text.Json;
using AgentNet.Messages;
using Google.Protobuf;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class ProblemReasonTests
{
    private const string Drop = "Or drop the call with `agentnet retry ID --again`: the model can then make a new one.";
    private const string Reuse = "If the code can work with the stored copy, add --reuse to the retry.";

    [Theory]
    [InlineData("'mail' was called before. Take times from context.GetUtcNow(). (call-changed)", "call-changed", false, false)]
    [InlineData($"The stored call of the function 'mail' does not fit. {Drop} (stored-data-mismatch)", "stored-data-mismatch", true, false)]
    [InlineData($"The undo of 'mail' has failed: {Reuse} Correct the cause. (undo-failed)", "undo-failed", false, true)]
    public void A_hold_of_an_earlier_release_is_read_from_its_message(string message, string code, bool mayDrop, bool mayReuse) =>
        new Problem(Problem.Held, message).Reason
            .ShouldBe(new ProblemReason { HeldFor = code, Subject = "mail", MayDrop = mayDrop, MayReuse = mayReuse });

    [Theory]
    [InlineData("model-refused", "The language model refused the request: its content filter blocked the text.", true)]
    [InlineData("model-refused", "The language model refused the request: it does not accept the key.", false)]
    [InlineData("agent-error", "its content filter blocked", false)]
    public void So_is_a_filter(string code, string message, bool isFiltered) => new Problem(code, message).IsFiltered.ShouldBe(isFiltered);

    [Fact]
    public void A_stored_reason_does_not_depend_on_the_message()
    {
        var reason = new ProblemReason { HeldFor = "call-changed", Subject = "O'Neill" };
        var stored = new Problem(Problem.Held, "Other words.") { Attached = reason }.ToByteArray();

        new Problem(Problem.Parser.ParseFrom(stored)) { Message = $"'mail' {Drop} (undo-failed)" }.Reason.ShouldBe(reason);
    }

    [Fact]
    public void An_empty_reason_passes_through_an_exception()
    {
        var refusal = new Problem("model-refused", "The key 'its content filter blocked' is wrong.") { Attached = new ProblemReason() };

        Problem.Of(PermanentTaskException.Of(refusal)).IsFiltered.ShouldBeFalse();
    }

    [Fact]
    public void The_JSON_of_a_problem_stays_as_earlier_releases_read_it()
    {
        var problem = new Problem("a", "b") { Attached = new ProblemReason { IsFiltered = true } };

        JsonSerializer.Serialize(problem).ShouldBe("""{"Code":"a","Message":"b","Permanent":false}""");
        JsonFormatter.Default.Format(problem).ShouldBe("""{ "code": "a", "message": "b" }""");
    }
}
