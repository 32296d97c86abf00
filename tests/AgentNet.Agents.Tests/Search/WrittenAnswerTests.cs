using AgentNet.ReadyAgents.Models;
using AgentNet.ReadyAgents.Search;
using AgentNet.ReadyAgents.Tests.Models;

namespace AgentNet.ReadyAgents.Tests.Search;

public sealed class WrittenAnswerTests
{
    private static readonly Answer Quoted = new("Who hunts whom?", [new Quotation("moby.txt", 7, "Ahab hunts the whale.")]);

    [Fact]
    public async Task A_model_answers_from_the_quotations_which_stay_beside_it()
    {
        using var agents = new TestAgents(new TextModel((_, text) => text.Split('\n')[^1].Replace("[1] ", "") + " [1]"));

        (await agents.Get<LanguageModel>().WriteAsync(Quoted, CancellationToken.None)).ShouldBe(Quoted with { Written = "Ahab hunts the whale. [1]" });
    }

    [Fact]
    public async Task Without_an_answer_of_the_model_there_are_only_quotations()
    {
        using var agents = new TestAgents(new TextModel((_, _) => throw new HttpRequestException("no route")));

        (await agents.Get<LanguageModel>().WriteAsync(Quoted, CancellationToken.None)).ShouldBe(Quoted);
    }
}
