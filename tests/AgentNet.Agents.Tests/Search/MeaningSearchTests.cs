using AgentNet.Language;
using AgentNet.ReadyAgents.Search;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.ReadyAgents.Tests.Search;

[Trait("Suite", "Smoke")]
public sealed class MeaningSearchTests
{
    private readonly MeaningSearch _search = new(
        [new Passage("minutes.txt", 7, "The bins are emptied on Tuesdays.\nThe lift has been out of order since May.", 0)],
        new Embeddings(null!, NullLogger<Embeddings>.Instance, new Synonyms()));

    [Fact]
    public async Task An_answer_need_not_share_a_word_with_its_question() =>
        (await AnswerAsync("Since when is the elevator broken?")).ShouldBe([new Quotation("minutes.txt", 8, "The lift has been out of order since May.")]);

    [Theory]
    [InlineData("Who won the tournament?")]
    [InlineData("Seit wann ist der elevator kaputt?")]
    public async Task Questions_about_other_subjects_or_in_other_languages_have_no_answer(string question) => (await AnswerAsync(question)).ShouldBeEmpty();

    private Task<IReadOnlyList<Quotation>> AnswerAsync(string question) => _search.AnswerAsync(question, count: 2, CancellationToken.None);

    /// <summary>An embedding model that recognizes only the subjects of three sentences.</summary>
    private sealed class Synonyms : IEmbeddingGenerator<string, Embedding<float>>
    {
        private static readonly string[][] Subjects = [["lift", "elevator"], ["bins"], ["tournament"]];

        public Task<GeneratedEmbeddings<Embedding<float>>> GenerateAsync(
            IEnumerable<string> values, EmbeddingGenerationOptions? options = null, CancellationToken cancellationToken = default) =>
            Task.FromResult(new GeneratedEmbeddings<Embedding<float>>(values.Select(text =>
                new Embedding<float>(Subjects.Select(words => words.Any(text.Contains) ? 1f : 0.01f).ToArray()))));

        public object? GetService(Type serviceType, object? serviceKey = null) => null;

        public void Dispose()
        {
        }
    }
}
