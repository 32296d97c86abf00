using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Workflows.Files;

namespace AgentNet.Tests.Workflows;

public sealed class TemplateTests
{
    private static readonly Dictionary<string, JsonNode?> Values = new()
    {
        ["inputs"] = JsonNode.Parse("""{ "folder": "/docs", "limit": 5, "missing": null }"""),
        ["stages"] = JsonNode.Parse("""{ "list": { "result": { "files": [{ "path": "a.txt" }, { "path": "b.txt" }], "sizes": [1, 2] }, "count": 1 }, "customer": { "name": "Jürgen Müller" } }"""),
        ["index"] = 1,
    };

    [Theory]
    [InlineData("${inputs.folder}", "\"/docs\"")]
    [InlineData("${inputs.limit}", "5")]
    [InlineData("${ stages.list.result.files[1].path }", "\"b.txt\"")]
    [InlineData("${stages.list.result.files}", """[{"path":"a.txt"},{"path":"b.txt"}]""")]
    [InlineData("item ${index} of ${stages.list.result.sizes}", "\"item 1 of [1,2]\"")]
    [InlineData("in ${inputs.folder}, limit ${inputs.limit}", "\"in /docs, limit 5\"")]
    [InlineData("for ${stages.customer}", """ "for {\"name\":\"Jürgen Müller\"}" """)]
    [InlineData("costs $${index}", "\"costs ${index}\"")]
    [InlineData("${inputs.missing.path}", "null")]
    public void A_reference_becomes_its_value_and_within_a_text_its_words(string text, string json) =>
        (Template.Fill(text, Values)?.ToJsonString(AgentJson.Options) ?? "null").ShouldBe(json.Trim());

    [Theory]
    [InlineData("${stages.list.result.fils}", "${stages.list.result.fils}: there is no 'fils', only files, sizes")]
    [InlineData("${stages.list.result.files[2]}", "${stages.list.result.files[2]}: there is no '2' in a list of 2")]
    [InlineData("${inputs.folder.path}", "${inputs.folder.path}: there is no 'path' in a single value")]
    [InlineData("${inputs..folder}", "${inputs..folder} is not a reference; write it like ${stages.files.result[0].path}")]
    public void What_is_not_there_is_named(string text, string error) =>
        Should.Throw<FormatException>(() => Template.Fill(text, Values)).Message.ShouldBe(error);
}
