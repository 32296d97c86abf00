using AgentNet.ReadyAgents.Summaries;
using AgentNet.ReadyAgents.Tests.Models;

namespace AgentNet.ReadyAgents.Tests.Summaries;

public sealed class SummarizerAgentTests
{
    [Fact]
    public async Task Without_a_model_a_summary_consists_of_sentences_of_the_text_and_says_so()
    {
        using var agents = new TestAgents();
        agents.Folder.Write("a.txt", "# Leases\n\nA lease gives a right for a while.");

        var summary = await SummarizeAsync(agents, new SummaryRequest(Folder: agents.Folder.Path, Path: "a.txt"));

        summary.Method.ShouldBe("extractive");
        summary.Sentences.ShouldContain(new SummarySentence(3, "A lease gives a right for a while."));
    }

    [Fact]
    public async Task A_missing_summary_has_a_reason()
    {
        using var agents = new TestAgents();

        (await SummarizeAsync(agents, new SummaryRequest(Text: " "))).Note.ShouldBe("empty");
        (await SummarizeAsync(agents, new SummaryRequest(Folder: agents.Folder.Path, Path: "gone.txt"))).Note.ShouldBe("does not exist");
        await Should.ThrowAsync<PermanentTaskException>(() => SummarizeAsync(agents, new SummaryRequest()));
    }

    [Fact]
    public async Task A_model_writes_the_summary_and_gets_the_most_central_sentences_of_long_texts()
    {
        using var agents = new TestAgents(new TextModel((_, text) => $"{text.Length} characters"), ("Models:default:LongestInput", 50));

        var summary = await SummarizeAsync(agents, new SummaryRequest(GeneratedText.Prose(seed: 1, sentences: 50)));

        summary.Method.ShouldBe("model");
        summary.Sentences.ShouldBe([new SummarySentence(0, "50 characters")]);
    }

    [Fact]
    public async Task When_the_model_fails_the_summary_says_that_it_was_not_used()
    {
        using var agents = new TestAgents(new TextModel((_, _) => throw new HttpRequestException("no route")));

        var summary = await SummarizeAsync(agents, new SummaryRequest("One sentence stands in this text."));

        summary.Method.ShouldBe("extractive");
        summary.Note.ShouldBe("the model was not used: it cannot be reached, or the connection broke");
    }

    [Fact]
    public async Task OnFailure_can_make_a_task_fail_instead_of_summarizing_without_the_model()
    {
        using var agents = new TestAgents(new TextModel((_, _) => throw new HttpRequestException("no route")), ("Models:default:OnFailure", "fail"));

        (await Should.ThrowAsync<AgentNetException>(() => SummarizeAsync(agents, new SummaryRequest("Text.")))).Code.ShouldBe("model-failed");
    }

    private static Task<Summary> SummarizeAsync(TestAgents agents, SummaryRequest request) =>
        agents.Get<SummarizerAgent>().Summarize(request, CancellationToken.None);
}
