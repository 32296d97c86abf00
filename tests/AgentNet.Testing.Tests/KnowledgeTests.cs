using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

/// <summary>The recipe for RAG in docs/ai/memory.md.</summary>
public sealed class KnowledgeTests
{
    [Fact]
    public async Task A_model_finds_only_the_articles_of_its_tenant()
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync();
        await using var db = new HelpDb(new DbContextOptionsBuilder<HelpDb>().UseSqlite(connection).Options);
        await db.Database.EnsureCreatedAsync();
        db.AddRange(
            new Article(1, "acme", "Returns", "You can return goods for 30 days."),
            new Article(2, "acme", "Shipping", "We ship on Mondays."),
            new Article(3, "globex", "Returns", "You can return goods for 7 days."));
        await db.SaveChangesAsync();
        await using var network = await TestNetwork.StartAsync(net =>
        {
            net.Services.AddScriptedModel().AddDbContext<HelpDb>(options => options.UseSqlite(connection));
            AddLibrarian(net);
        });
        network.Model.CallTool("Search", new { userQuestion = "Return policy" }).Reply("7 days.");
        network.Model.CallTool("Search", new { userQuestion = "Return policy" }).Reply("30 days.");

        foreach (var tenant in (string[])["globex", "acme"])
            using (Tenant.Use(tenant)) await (await network.SubmitAsync<string>("librarian", "How long can I return it?")).ResultAsync();

        ResultOf(1).ShouldContain("7 days");
        ResultOf(1).ShouldNotContain("30 days");
        ResultOf(3).ShouldContain("30 days");
        ResultOf(3).ShouldNotContain("7 days");
        ResultOf(3).ShouldNotContain("Mondays");

        string ResultOf(int request) => $"{((FunctionResultContent)network.Model.Requests[request][^1].Contents[0]).Result}";
    }

    private static void AddLibrarian(AgentNetBuilder net)
    {
        net.AddAgent("librarian", services =>
        {
            var db = services.GetRequiredService<HelpDb>();
            var search = new TextSearchProvider(
                async (question, stop) =>
                {
                    var (tenant, words) = (Tenant.Current.Name, question.ToLowerInvariant().Split(' ', StringSplitOptions.RemoveEmptyEntries));
                    return await db.Set<Article>()
                        .Where(article => article.Tenant == tenant && words.Any(word => article.Text.ToLower().Contains(word)))
                        .OrderByDescending(article => words.Count(word => article.Text.ToLower().Contains(word))).Take(3)
                        .Select(article => new TextSearchProvider.TextSearchResult { SourceName = article.Title, Text = article.Text })
                        .ToListAsync(stop);
                },
                new() { SearchTime = TextSearchProviderOptions.TextSearchBehavior.OnDemandFunctionCalling });
            return services.GetRequiredService<IChatClient>().AsAIAgent(new ChatClientAgentOptions { AIContextProviders = [search] });
        });
    }

    private sealed record Article(int Id, string Tenant, string Title, string Text);

    private sealed class HelpDb(DbContextOptions<HelpDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Article>();
    }
}
