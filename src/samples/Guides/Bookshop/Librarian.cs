using AgentNet;

partial class Librarian
{
    [Capability("count-books", Description = "Counts the books.")]
    public async Task<int> CountAsync(TaskContext context, CancellationToken cancellationToken)
    {
        foreach (var (done, book) in catalog.Books.Index())
        {
            context.Progress((double)done / catalog.Books.Count, $"Counting {book.Title}");
            await Task.Delay(200, cancellationToken); // stands for slow work
        }

        return catalog.Books.Count;
    }

    [Capability("list-books", Description = "Lists the titles.")]
    public async IAsyncEnumerable<string> ListAsync(TaskContext context)
    {
        foreach (var book in catalog.Books)
        {
            await Task.Delay(200, context.CancellationToken);
            yield return book.Title;
        }
    }
}
