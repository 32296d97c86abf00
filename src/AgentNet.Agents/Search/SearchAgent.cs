using System.Text;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Language;
using AgentNet.ReadyAgents.Files;
using AgentNet.ReadyAgents.Models;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.ReadyAgents.Search;

/// <summary>Indexes the documents of a folder, finds passages in them, and answers questions by quoting them.</summary>
[Agent("search", Tags = ["ready"], MaxConcurrency = 8)]
internal sealed class SearchAgent(DocumentReader documents, FolderAccess folders, FolderLister lister, ReadyAgentsOptions options, AgentNetOptions node, LanguageModel? model = null, Embeddings? embeddings = null)
{
    private const string DefaultQuestionsFile = "questions.txt";

    // Documents often repeat the same text, so the best answer may come after many equal passages.
    private const int PassagesPerQuestion = 200;

    // Tenants may share a folder of documents, but each decides what its index has. The hash keeps "Acme" and "acme" apart on any file system.
    private string IndexFolder => Tenant.Current.Name is not "" and var tenant
        ? Path.Combine(options.IndexFolderOf(node), "tenants", $"{tenant}-{TaskIds.Hash(Encoding.UTF8.GetBytes(tenant))}")
        : options.IndexFolderOf(node);

    [Capability("search.index", Description = "Adds files of a folder to its full-text index, unless they are there and unchanged.")]
    public IndexResult Index(IndexRequest request, CancellationToken cancellationToken)
    {
        using var index = Open(request.Folder);
        var skipped = new List<SkippedFile>();
        var changed = index.Add(Read(request.Folder, request.Files.Select(file => file.Path), skipped, cancellationToken), cancellationToken);
        return new IndexResult(request.Files.Count - skipped.Count, changed, skipped);
    }

    [Capability("search.retain", Description = "Removes all documents but the given files from the index of a folder.")]
    public RetainResult Retain(RetainRequest request, CancellationToken cancellationToken)
    {
        using var index = Open(request.Collection);
        var forgotten = index.Retain(request.Files.Select(file => file.Path).ToHashSet(), cancellationToken);
        return new RetainResult(index.DocumentCount, forgotten);
    }

    [Capability("search.query", Description = "Searches the documents of a folder for words and phrases, and returns passages with path and line, best first.")]
    public QueryResult Query(QueryRequest request, TaskContext context, CancellationToken cancellationToken)
    {
        using var index = OpenFilled(request.Folder, context, cancellationToken);
        var query = SearchQuery.Parse(request.Text, request.All);
        var weights = index.Weigh(query);
        return new QueryResult([.. index.Find(query, request.Limit).Select(passage =>
        {
            var (quotation, _, _) = Quotations.Best(passage, weights);
            return new Hit(quotation.Path, quotation.Line, quotation.Text, passage.Score);
        })]);
    }

    [Capability("search.answer", Description =
        "Answers questions about the documents of a folder by quoting them, with path and line; a question without a source stays unanswered.")]
    public async Task<AnswerResult> AnswerAsync(AnswerRequest request, TaskContext context, CancellationToken cancellationToken)
    {
        using var index = OpenFilled(request.Folder, context, cancellationToken);
        var questions = QuestionsOf(request);
        var answers = new List<Answer>(questions.Count);
        var meanings = embeddings is not null && index.ReadAll(MeaningSearch.MaxPassages) is { } passages ? new MeaningSearch(passages, embeddings) : null;
        foreach (var question in questions)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var query = SearchQuery.ParseQuestion(question);
            var quotations = Quotations.Answer(index.Find(query, PassagesPerQuestion), index.Weigh(query), request.Quotations);
            if (quotations.Count == 0 && meanings is not null) quotations = await meanings.AnswerAsync(question, request.Quotations, cancellationToken);
            var answer = new Answer(question, quotations);
            answers.Add(model is null ? answer : await model.WriteAsync(answer, cancellationToken));
            context.Progress((double)answers.Count / questions.Count, question);
        }

        return new AnswerResult(answers);
    }

    private IReadOnlyList<string> QuestionsOf(AnswerRequest request)
    {
        if (request.QuestionsFile is { } file) return [.. request.Questions ?? [], .. Parse(documents.Read(file))];

        // This file is optional. Without it there are no questions.
        return request.Questions ?? (documents.TryRead(request.Folder, DefaultQuestionsFile, out _) is { } usual ? Parse(usual) : []);
    }

    // One per line, without empty lines and comments.
    private static IReadOnlyList<string> Parse(Document questions) =>
        [.. questions.Text.Split('\n').Select(line => line.Trim()).Where(line => line != "" && line[0] != '#').Distinct()];

    /// <summary>Opens the index that `search.index` has made of the folder. If there is none, updates and opens an automatic index.</summary>
    private SearchIndex OpenFilled(string folder, TaskContext context, CancellationToken cancellationToken)
    {
        var (indexes, path) = (IndexFolder, folders.ToRead(folder));
        if (SearchIndex.Exists(indexes, path)) return Open(folder);

        var files = lister.List(new ListRequest(folder, [DefaultQuestionsFile]), (done, all) => context.Progress((double)done / all, $"{done} of {all} files"), cancellationToken).Files;
        indexes = Path.Combine(indexes, "automatic");
        using (var index = SearchIndex.Open(indexes, path))
        {
            index.Retain(files.Select(file => file.Path).ToHashSet(), cancellationToken);
            index.Add(Read(folder, files.Select(file => file.Path), [], cancellationToken), cancellationToken);
        }

        return SearchIndex.Open(indexes, path);
    }

    /// <summary>Reads documents one after the other, so that only one is in memory.</summary>
    private IEnumerable<Document> Read(string folder, IEnumerable<string> paths, List<SkippedFile> skipped, CancellationToken cancellationToken)
    {
        foreach (var path in paths)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (documents.TryRead(folder, path, out var reason) is { } document) yield return document;
            else skipped.Add(new SkippedFile(path, reason));
        }
    }

    private SearchIndex Open(string folder) => SearchIndex.Open(IndexFolder, folders.ToRead(folder));
}
