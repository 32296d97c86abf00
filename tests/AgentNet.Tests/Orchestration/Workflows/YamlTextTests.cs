using AgentNet.Agents;
using AgentNet.Workflows.Files;

namespace AgentNet.Tests.Workflows;

public sealed class YamlTextTests
{
    [Theory]
    [InlineData("1.10", "1.10")]
    [InlineData("12345678901234567890123", "12345678901234567890123")]
    [InlineData("+5", "5")]
    [InlineData(".5", "0.5")]
    [InlineData("0", "0")]
    [InlineData("no", "\"no\"")]
    [InlineData("2026-02-28", "\"2026-02-28\"")]
    [InlineData("\"\\ud83d\\ude00\"", "\"😀\"")]
    public void A_value_keeps_all_that_was_written(string yaml, string json) =>
        YamlText.UnescapeSurrogates(YamlText.ToJson(YamlText.Parse(yaml))!.ToJsonString(AgentJson.Options)).ShouldBe(json);
}
