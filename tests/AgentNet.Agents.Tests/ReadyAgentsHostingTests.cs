using AgentNet.ReadyAgents.Tests.Models;

namespace AgentNet.ReadyAgents.Tests;

public sealed class ReadyAgentsHostingTests
{
    [Fact]
    public void All_ready_agents_are_added_and_some_only_with_a_model()
    {
        using var agents = new TestAgents();
        using var withModel = new TestAgents(new TextModel((_, text) => text));

        agents.Capabilities.ShouldBe(
        [
            "calculate", "files.list", "files.read", "files.split", "report.write", "run-code", "search.answer", "search.index", "search.query", "search.retain",
            "statistics.measure", "statistics.merge", "summarize",
        ]);
        withModel.Capabilities.ShouldBe(agents.Capabilities.Concat(["fill-in", "translate"]).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("ReadyAgents:MaxFlies", "5")]
    [InlineData("ReadyAgents:MaxFiles", "0")]
    [InlineData("ReadyAgents:MaxFiles", "many")]
    [InlineData("Models:default:OnFailure", "ignore")]
    [InlineData("Models:default:ReasoningEffort", "much")]
    [InlineData("Models:default:Protocol", "grpc")]
    public void Settings_that_are_misspelt_or_out_of_range_are_refused_by_name(string key, string value)
    {
        var refused = Should.Throw<AgentNetException>(() => new TestAgents(settings: (key, value)));

        refused.Code.ShouldBe("invalid-setting");
        refused.Message.ShouldContain(key.Split(':')[0]);
        refused.Message.ShouldContain(key.Split(':')[1]);
    }

    [Theory]
    [InlineData("OnFailure", "ignore", "Use fall-back or fail.")]
    [InlineData("ReasoningEffort", "minimal", "Use default, none, low, medium, high or xhigh.")]
    [InlineData("Protocol", "chat", "Use auto, responses, chat-completions, anthropic or gemini.")]
    public void A_wrong_choice_for_a_model_is_refused_with_the_right_ones(string setting, string value, string advice) =>
        Should.Throw<AgentNetException>(() => new TestAgents(settings: ($"Models:default:{setting}", value))).Message.ShouldEndWith(advice);
}
