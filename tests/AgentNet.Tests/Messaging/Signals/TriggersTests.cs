using System.Text;
using AgentNet.Messages;
using AgentNet.Signals;

namespace AgentNet.Tests.Signals;

public sealed class TriggersTests
{
    [Fact]
    public void A_signal_starts_a_task_whose_input_refers_to_it()
    {
        var task = Create(new() { Signal = "payment", Capability = "ship", Input = { ["order"] = "${inputs.key}", ["paid"] = "${inputs.content.amount}", ["fast"] = "true" } });

        (task.Id, task.Capability).ShouldBe(("evt-1.ship", "ship"));
        task.Labels.ShouldBe(["trigger=ship", "signal=payment/17"]);
        TextOf(task).ShouldBe("""{"order":"17","paid":80,"fast":true}""");
    }

    [Fact]
    public void Fields_get_the_type_that_the_capability_takes() =>
        TextOf(Create(new() { Signal = "payment", Capability = "ship", Input = { ["zip"] = "10115", ["note"] = "null" } })).ShouldBe("""{"zip":"10115","note":null}""");

    [Fact]
    public void Without_fields_the_content_is_the_input() =>
        TextOf(Create(new() { Signal = "payment", Capability = "ship" })).ShouldBe("""{"amount":80}""");

    [Fact]
    public void A_signal_starts_a_workflow()
    {
        var task = Create(new() { Signal = "payment", Workflow = "corpus-report", Input = { ["input"] = "/orders/${inputs.key}", ["report"] = "report.md" } });

        task.Capability.ShouldBe("workflow.run");
        TextOf(task).ShouldContain("/orders/17");
    }

    [Fact]
    public void A_signal_without_what_the_input_needs_is_refused() =>
        Should.Throw<AgentNetException>(() => Create(new() { Signal = "payment", Capability = "ship", Input = { ["order"] = "${inputs.content.order}" } })).Code.ShouldBe("template-unresolved");

    [Theory]
    [InlineData("", "ship", null, "17")]
    [InlineData("payment", null, null, "17")]
    [InlineData("payment", "ship", "corpus-report", "17")]
    [InlineData("payment", null, "no-such-file.yaml", "17")]
    [InlineData("payment", "ship", null, "${signal.key}")]
    public void A_wrong_setting_stops_the_start(string signal, string? capability, string? workflow, string order) =>
        Should.Throw<AgentNetException>(() => Create(new() { Signal = signal, Capability = capability, Workflow = workflow, Input = { ["order"] = order } })).Code.ShouldBe("invalid-setting");

    private static TaskRequest Create(TriggerOptions trigger) =>
        new Triggers(new AgentNetOptions { Triggers = { ["ship"] = trigger } })
            .CreateTasksAsync("evt-1", "payment", "17", """{"amount":80}"""u8.ToArray(), _ => Task.FromResult("""{"properties":{"zip":{"type":"string"}}}"""))
            .GetAwaiter().GetResult().ShouldHaveSingleItem();

    private static string TextOf(TaskRequest task) => Encoding.UTF8.GetString(task.Input.Inline.Span);
}
