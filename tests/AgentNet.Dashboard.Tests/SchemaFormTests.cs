using AgentNet.Agents;
using AgentNet.Dashboard.Agents;

namespace AgentNet.Dashboard.Tests;

[Trait("Suite", "Smoke")]
public sealed class SchemaFormTests
{
    [Fact]
    public void A_form_has_a_field_for_each_property()
    {
        var form = FormFor<Order>();

        form.Fields.Select(field => $"{field.Name} {field.Kind} {field.IsRequired}").ShouldBe(
            ["customer Text True", "count Number True", "size Choice False", "isGift Flag False", "extras Json False"]);
        form.Fields[2].Choices.ShouldBe(["small", "large"]);
    }

    [Fact]
    public void What_nobody_has_typed_is_left_to_the_agent()
    {
        var form = FormFor<Order>();
        (form.Fields[0].Text, form.Fields[1].Text, form.Fields[2].Text, form.Fields[4].Text) = ("Ada", "2", "", """["ribbon"]""");

        form.ToJson()!.ToJsonString().ShouldBe("""{"customer":"Ada","count":2,"extras":["ribbon"]}""");
    }

    [Fact]
    public void A_flag_that_is_on_by_default_can_be_switched_off()
    {
        var form = new SchemaForm("""{"type":"object","properties":{"notify":{"type":"boolean","default":true}}}""");
        form.Fields[0].IsOn.ShouldBeTrue();

        form.Fields[0].IsOn = false;

        form.ToJson()!.ToJsonString().ShouldBe("""{"notify":false}""");
    }

    [Fact]
    public void An_input_that_is_one_value_has_one_field()
    {
        var form = FormFor<string>();
        form.Fields.ShouldHaveSingleItem().Text = "hello";

        form.ToJson()!.ToJsonString().ShouldBe("\"hello\"");
    }

    [Fact]
    public void A_field_that_is_no_JSON_is_named()
    {
        var form = FormFor<Order>();
        (form.Fields[1].Text, form.Fields[4].Text) = ("1", "[ribbon]");

        Should.Throw<AgentNetException>(form.ToJson).Message.ShouldStartWith("extras is not valid");
    }

    private static SchemaForm FormFor<T>() => new(PayloadSchema.Of(typeof(T)).Text);

    private sealed record Order(string Customer, int Count, Size Size = Size.Small, bool IsGift = false, string[]? Extras = null);

    private enum Size
    {
        Small,
        Large,
    }
}
