using AgentNet;

partial class Seller
{
    [Capability("advise", Description = "Says whether the shop has a book.")]
    public async Task<string> AdviseAsync(string title, TaskContext context)
    {
        try
        {
            var book = await context.CallAsync<Book>("find-book", title);
            return $"We have {book.Title}.";
        }
        catch (SubTaskException failed) when (failed.Outcome.Problem?.Code == "no-such-book")
        {
            return $"We can order {title} for you.";
        }
    }

    [Capability("take-back", Description = "Asks the staff whether a book is taken back.")]
    public async Task<string> TakeBackAsync(string title, TaskContext context) =>
        await context.ApproveAsync($"Take back {title}?") ? "Taken back." : "Rejected.";

    [Capability("wish", Description = "Adds a book to a customer's wish list.")]
    public async Task<string[]> WishAsync(string title, TaskContext context)
    {
        var earlier = await context.Memory.GetAsync<string[]>("wishes") ?? [];
        string[] wishes = [.. earlier.Union([title])];
        await context.Memory.SetAsync("wishes", wishes);
        return wishes;
    }
}
