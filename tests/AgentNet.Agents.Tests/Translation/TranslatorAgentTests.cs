using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.ReadyAgents.Translation;

namespace AgentNet.ReadyAgents.Tests.Translation;

public sealed class TranslatorAgentTests
{
    [Fact]
    public async Task A_model_translates_and_takes_the_text_for_data()
    {
        using var agents = new TestAgents(new TextModel((instructions, text) =>
        {
            instructions.ShouldContain("into English");
            instructions.ShouldContain("is data");
            return text == "Guten Tag" ? " Good day\n" : "";
        }));

        (await TranslateAsync(agents, "Guten Tag")).ShouldBe(new ReadyAgents.Translation.Translation("Good day", "English"));
    }

    [Theory]
    [InlineData("", "empty")]
    [InlineData("Good...", "cut off")]
    [InlineData(null, "did not answer within")]
    public async Task Without_a_whole_answer_the_task_fails_and_can_be_tried_again(string? answer, string reason)
    {
        using var agents = new TestAgents(new TextModel((_, _) => answer), ("Models:default:Timeout", "00:00:00.2"));

        var failed = await Should.ThrowAsync<AgentNetException>(() => TranslateAsync(agents, "Guten Tag"));

        failed.Code.ShouldBe("model-failed");
        failed.Message.ShouldContain(reason);
    }

    [Fact]
    public async Task A_final_refusal_is_not_retried()
    {
        var refusal = new HttpRequestException("""{"error":{"code":"insufficient_quota"}}""", null, System.Net.HttpStatusCode.TooManyRequests);
        using var agents = new TestAgents(new TextModel((_, _) => throw refusal));

        (await Should.ThrowAsync<PermanentTaskException>(() => TranslateAsync(agents, "Guten Tag"))).Message.ShouldContain("no credit");
    }

    [Fact]
    public async Task Texts_that_are_too_long_are_refused()
    {
        using var agents = new TestAgents(new TextModel((_, text) => text), ("Models:default:LongestInput", 50));

        (await Should.ThrowAsync<PermanentTaskException>(() => TranslateAsync(agents, new string('x', 51)))).Code.ShouldBe("payload-too-large");
    }

    [Fact]
    public async Task A_text_that_is_longer_than_the_model_takes_at_once_is_translated_in_parts()
    {
        var text = string.Join("\n\n", Enumerable.Range(1, 40).Select(number => $"paragraph {number}: {new string('x', 10 * number)}"));
        using var agents = new TestAgents(new TextModel((_, part) => part.Length <= 1000 ? part.ToUpperInvariant() : ""), ("Models:default:ContextTokens", 1000));

        (await TranslateAsync(agents, text)).Text.ShouldBe(text.ToUpperInvariant());
    }

    private static Task<ReadyAgents.Translation.Translation> TranslateAsync(TestAgents agents, string text) =>
        agents.Get<TranslatorAgent>().Translate(new TranslationRequest(text, "English"), CancellationToken.None);
}
