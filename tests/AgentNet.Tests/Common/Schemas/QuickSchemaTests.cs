using System.ComponentModel.DataAnnotations;
using System.Text;
using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Common.Schemas;
using Json.Schema;

namespace AgentNet.Tests.Schemas;

public sealed class QuickSchemaTests
{
    private enum Size
    {
        Small,
        Large,
    }

    [Theory]
    [InlineData(typeof(string), "\"hello\"")]
    [InlineData(typeof(int), "42")]
    [InlineData(typeof(bool), "true")]
    [InlineData(typeof(Size), "\"large\"")]
    [InlineData(typeof(string[]), """["a", "b"]""")]
    [InlineData(typeof(Order), """{"article":"pen","count":3,"price":1.5,"sizes":["small"],"sender":null,"to":{"city":"Ulm"}}""")]
    [InlineData(typeof(Search), """{"text":"pen","limit":10,"weights":{"title":2}}""")]
    public void Ordinary_inputs_need_no_complete_evaluation(Type type, string json) =>
        QuickSchema.Of(PayloadSchema.Of(type).Text)!.Accepts(Encoding.UTF8.GetBytes(json)).ShouldBeTrue();

    [Theory]
    [InlineData("""{"type":"string"}""")]
    [InlineData("""{"type":"integer","format":"int32"}""")]
    [InlineData("""{"type":["integer","null"]}""")]
    [InlineData("""{"type":"array","items":{"type":"boolean"}}""")]
    [InlineData("""{"enum":["a","1"]}""")]
    [InlineData("""{"type":"object","properties":{"a":{"type":"number"},"b":true},"required":["a"],"additionalProperties":false}""")]
    [InlineData("""{"properties":{"a":{"type":"string"}}}""")]
    [InlineData("""{"type":"string","minLength":3}""")]
    [InlineData("""{"type":"object","required":["b"]}""")]
    [InlineData("""{"minimum":2}""")]
    [InlineData("""{"minimum":1,"maximum":1}""")]
    [InlineData("""{"type":"number","maximum":0}""")]
    [InlineData("""{"minimum":1.5}""")]
    [InlineData("""{"maxLength":0}""")]
    [InlineData("""{"maxLength":1}""")]
    [InlineData("""{"properties":{"a":true},"additionalProperties":{"type":"array"}}""")]
    public void What_it_accepts_is_valid(string schema)
    {
        string[] values =
        [
            "null", "true", "1", "1.0", "-1.5", "3000000000", "1e400", "\"a\"", "\"1\"", "\"\\u0061\"", "\"\\ud800\"", "\"ab\"", "[]", "[true]", "[true,1]", "{}", """{"a":1}""", """{"a":"x"}""",
            """{"a":1,"b":[]}""", """{"a":1,"c":2}""", """{"b":1}""", """{"\u0061":1}""", """{"a":1,"a":"x"}""", "", "1 2", "[", "{\"a\":1,}",
        ];
        var (quick, complete) = (QuickSchema.Of(schema), JsonSchema.FromText(schema, new BuildOptions { SchemaRegistry = new SchemaRegistry() }));

        foreach (var value in values.Where(value => quick?.Accepts(Encoding.UTF8.GetBytes(value)) == true))
            complete.Evaluate(JsonElement.Parse(value)).IsValid.ShouldBeTrue(value);
    }

    [Fact]
    public void A_type_with_an_invalid_schema_is_refused_before_its_first_value() => Should.Throw<ArgumentException>(() => PayloadSchema.Of(typeof(Unclosed)));

    private sealed record Unclosed([property: RegularExpression("(")] string Text);

    private sealed record Search([property: StringLength(3)] string Text, [property: Range(1, 10)] int Limit, Dictionary<string, int> Weights);

    private sealed record Order(string Article, int Count, double Price, Size[] Sizes, Address To, string? Sender = null);

    private sealed record Address(string City);
}
