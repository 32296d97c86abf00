using System.Text.Json;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models;

public sealed class FittedFunctionTests
{
    [Fact]
    public void Every_function_has_a_name_of_its_own_that_models_accept()
    {
        string[] names = ["find", "a.find", "a_find", "7zip", "查询", "查找", new string('x', 100), $"{new string('x', 100)}y", "find"];

        var fitted = FittedFunction.Fit(names.Select(name => AIFunctionFactory.Create(() => name, name))).Cast<AIFunction>().ToList();

        fitted.Select(function => function.Name).ShouldBeUnique();
        fitted.ShouldAllBe(function => System.Text.RegularExpressions.Regex.IsMatch(function.Name, "^[a-zA-Z][a-zA-Z0-9_-]{0,63}$"));
        fitted[0].Name.ShouldBe("find");

        // Another node gives the functions the same names.
        FittedFunction.Fit(names.Select(name => AIFunctionFactory.Create(() => name, name))).Select(tool => tool.Name).ShouldBe(fitted.Select(function => function.Name));
    }

    [Theory]
    [InlineData("""{"input":{"title":"Emma"}}""")]
    [InlineData("""{"title":"Emma"}""")]
    public async Task A_schema_with_alternatives_at_its_top_is_wrapped_and_calls_find_their_way_back(string arguments)
    {
        const string Schema = """{"type":"object","properties":{"title":{"$ref":"#/$defs/name"}},"oneOf":[{"required":["title"]},{"required":["id"]}],"$defs":{"name":{"type":"string"}}}""";
        var function = (AIFunction)FittedFunction.Fit([new Echo(JsonElement.Parse(Schema))]).ShouldHaveSingleItem();

        function.JsonSchema.TryGetProperty("oneOf", out _).ShouldBeFalse();
        function.JsonSchema.GetProperty("properties").GetProperty("input").GetProperty("properties").GetProperty("title").GetProperty("$ref").GetString().ShouldBe("#/properties/input/$defs/name");
        (await function.InvokeAsync(new AIFunctionArguments(JsonSerializer.Deserialize<Dictionary<string, object?>>(arguments)))).ShouldBe("Emma");
    }

    private sealed class Echo(JsonElement schema) : AIFunction
    {
        public override string Name => "echo";

        public override JsonElement JsonSchema => schema;

        protected override ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken) => new($"{arguments["title"]}");
    }
}
