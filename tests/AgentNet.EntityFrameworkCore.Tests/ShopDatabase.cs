using Npgsql;

namespace AgentNet.EntityFrameworkCore.Tests;

/// <summary>The database of the application: a file of SQLite, or under the profile "postgres" a database on the server that PGHOST names.</summary>
internal sealed class ShopDatabase : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public ShopDatabase() => ConnectionString = IsPostgres
        ? $"Host={Environment.GetEnvironmentVariable("PGHOST")};Port={Port};Database=shop_{Guid.NewGuid():n}"
        : $"Data Source={_folder["shop.db"]};Pooling=false";

    public static bool IsPostgres => Environment.GetEnvironmentVariable("AGENTNET_PROFILE")?.Split(',').Contains("postgres") == true;

    public string ConnectionString { get; }

    private static int Port => int.TryParse(Environment.GetEnvironmentVariable("PGPORT"), out var port) ? port : NpgsqlConnection.DefaultPort;

    public static void Use(DbContextOptionsBuilder options, string connectionString) =>
        _ = IsPostgres ? options.UseNpgsql(connectionString) : options.UseSqlite(connectionString);

    public void Use(DbContextOptionsBuilder options) => Use(options, ConnectionString);

    /// <summary>Returns a context like that of another program, which has no node.</summary>
    public ShopDb Open()
    {
        var options = new DbContextOptionsBuilder<ShopDb>();
        Use(options);
        return new ShopDb(options.Options);
    }

    public ShopDatabase Create()
    {
        using var db = Open();
        db.Database.EnsureCreated();
        return this;
    }

    public async Task<List<OutboxEntry>> ReadOutboxAsync()
    {
        await using var db = Open();
        return await db.Set<OutboxEntry>().OrderBy(entry => entry.Id).ToListAsync();
    }

    public void Dispose()
    {
        using (var db = Open()) db.Database.EnsureDeleted();
        _folder.Dispose();
    }
}
