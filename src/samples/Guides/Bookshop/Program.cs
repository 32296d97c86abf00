using AgentNet;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddSingleton<Catalog>();
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent<Librarian>().AddAgent<Seller>());

var app = builder.Build();
app.MapAgentNet();
app.Run();

record Book(string Title, decimal Price);
record Order(string Title, int Copies = 1);
record Receipt(string Title, decimal Paid);

class Catalog
{
    public List<Book> Books { get; } = [new("Dune", 12), new("Emma", 8), new("Ulysses", 15)];
}

[Agent("librarian", Instances = 2, MaxConcurrency = 10)]
partial class Librarian(Catalog catalog)
{
    [Capability("find-book", Description = "Finds a book by its title.")]
    public Book Find(string title) => catalog.Books.Find(book => book.Title == title)
        ?? throw new PermanentTaskException("no-such-book", $"We have no book '{title}'.");
}

[Agent("seller")]
partial class Seller
{
    [Capability("sell", Description = "Sells copies of a book.")]
    public async Task<Receipt> SellAsync(Order order, TaskContext context)
    {
        var book = await context.CallAsync<Book>("find-book", order.Title);
        return new Receipt(book.Title, book.Price * order.Copies);
    }
}
