using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Gateway.Connections;
using AgentNet.Gateway.Outbound.Connections;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Tests.Connections;

/// <summary>What other servers say of their tools, as it really comes.</summary>
public sealed class ForeignSchemaTests
{
    [Theory]
    [InlineData("""{"type":"object","properties":{"a":{"type":"integer"}},"x-fastmcp-wrap-result":true}""", """{"a":1}""", """{"a":"x"}""")]
    [InlineData("""{"$schema":"http://json-schema.org/draft-04/schema#","id":"urn:a","type":"object","properties":{"a":{"type":"integer","minimum":1,"exclusiveMinimum":true}}}""", """{"a":2}""", """{"a":1}""")]
    [InlineData("""{"type":"object","properties":{"a":{"$ref":"#/definitions/n"}},"definitions":{"n":{"type":"integer"}}}""", """{"a":1}""", """{"a":"x"}""")]
    [InlineData("""{"type":"object","properties":{"a":{"type":"array","items":[{"type":"integer"}],"additionalItems":false}}}""", """{"a":[1]}""", """{"a":[1,2]}""")]
    [InlineData("""{"type":"object","properties":{"a":{"type":"string","nullable":true}}}""", """{"a":null}""", """{"a":1}""")]
    [InlineData("""{"type":"object","properties":{"a":{"type":"string","pattern":"^\\p{Script=Greek}+$"}}}""", """{"a":"x"}""", """{"a":1}""")]
    [InlineData("""{"type":"object","properties":{"a":{"not":{"pattern":"^\\p{Script=Greek}+$"}}}}""", """{"a":"x"}""", "1")]
    [InlineData("""{"type":"object","patternProperties":{"^\\p{Script=Greek}":{}},"additionalProperties":false}""", """{"a":"x"}""", "1")]
    [InlineData("""{"type":"object","properties":{"a":{"oneOf":[{"pattern":"^\\p{Script=Greek}+$"},{"type":"string"}]}}}""", """{"a":"x"}""", "1")]
    [InlineData("""{"type":"object","properties":{"a":{"type":"any","description":"Anything."},"b":{"type":"integer"}}}""", """{"a":"x"}""", """{"b":"x"}""")]
    [InlineData("""{"type":"object","properties":{"a":{"$ref":"https://example.com/a.json"},"b":{"$ref":"#/$defs/none"}}}""", """{"a":1,"b":2}""", "1")]
    [InlineData("""{"type":"object","properties":{"child":{"$ref":"#"}},"additionalProperties":false}""", """{"child":{"child":{}}}""", """{"child":{"a":1}}""")]
    public void A_schema_is_read_as_far_as_possible(string schema, string right, string wrong)
    {
        var fitted = new PayloadSchema(ForeignSchema.Fit(JsonElement.Parse(schema)));

        fitted.FindViolation(System.Text.Encoding.UTF8.GetBytes(right)).ShouldBeNull();
        fitted.FindViolation(System.Text.Encoding.UTF8.GetBytes(wrong)).ShouldNotBeNull();
    }

    /// <summary>Evaluating one of these would end the process.</summary>
    [Theory]
    [InlineData("""{"$ref":"#"}""")]
    [InlineData("""{"allOf":[{"$ref":"#"}]}""")]
    [InlineData("""{"$defs":{"a":{"anyOf":[{"$ref":"#/$defs/b"}]},"b":{"not":{"$ref":"#/$defs/a"}}},"$ref":"#/$defs/a"}""")]
    public void A_schema_that_never_ends_is_found_and_cut(string schema)
    {
        ForeignSchema.IsEndless(schema).ShouldBeTrue();
        ForeignSchema.IsEndless(ForeignSchema.Fit(JsonElement.Parse(schema))).ShouldBeFalse();
    }

    [Theory]
    [InlineData("""{"name":"a b","inputSchema":{}}""", "a b")]
    [InlineData("""{"name":"add","inputSchema":null,"outputSchema":3,"annotations":"odd"}""", "add")]
    [InlineData("""{"name":"add"}""", "add")]
    [InlineData("""{"title":"No name"}""", null)]
    [InlineData("3", null)]
    public void A_tool_is_used_if_it_has_a_name(string tool, string? name) => McpConnection.ReadTool(JsonNode.Parse(tool))?.Name.ShouldBe(name);

    [Fact]
    public void Every_tool_has_the_name_of_a_capability_of_its_own()
    {
        var tools = new[] { "list issues", "list/issues", "list_all", "größe", new string('x', 200), $"{new string('x', 200)}y" }.Select(name => new Tool { Name = name });

        var names = ConnectedTool.NameCapabilities(tools, "shop");

        names["list_all"].ShouldBe("shop.list_all");
        names["größe"].ShouldBe("shop.gr__e");
        names.Values.ShouldBeUnique();
        names.Values.ShouldAllBe(name => name.Length <= 100 && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '.' || letter == '_'));
    }
}
