using AgentNet.Agents;
using AgentNet.Common.Schemas;
using AgentNet.Storage;

namespace AgentNet.Tests.Agents;

public sealed class PayloadSchemaTests
{
    [Fact]
    public void Lists_hold_nulls_only_where_their_type_says_so()
    {
        var schema = PayloadSchema.Of(typeof(Lists));

        schema.FindViolation("""{"whole":["a"],"gaps":["a",null]}"""u8.ToArray()).ShouldBeNull();
        schema.FindViolation("""{"whole":["a",null],"gaps":[]}"""u8.ToArray())!.ShouldContain("/whole/1");
    }

    [Theory]
    [InlineData("""{"properties":{"name":{"type":"string"}}}""", null)]
    [InlineData("""{"const":{"name":"Ada"}}""", null)]
    [InlineData("""{"anyOf":[{"properties":{"name":{"type":"string"}},"required":["name"]},{"type":"string"}]}""", null)]
    [InlineData("""{"type":"string"}""", "should be")]
    [InlineData("""{"properties":{"name":{"type":"string"}},"required":["age"]}""", "age")]
    public void An_input_with_references_is_checked_except_for_what_is_missing(string schema, string? violation)
    {
        var input = PayloadStore.ToInline("""{"name":{"$from":"task-a"}}"""u8.ToArray());

        var found = new PayloadSchema(schema).FindViolation(input.Inline.Memory, InputReference.FindAll(input));

        if (violation is null) found.ShouldBeNull();
        else found.ShouldNotBeNull().ShouldContain(violation);
    }

    private sealed record Lists(List<string> Whole, IReadOnlyList<string?> Gaps);
}
