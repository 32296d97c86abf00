namespace AgentNet.EntityFrameworkCore.Tests;

public sealed class BankDb(DbContextOptions<BankDb> options) : DbContext(options)
{
    public DbSet<Account> Accounts => Set<Account>();

    public DbSet<Booking> Bookings => Set<Booking>();

    /// <summary>Nothing in the tables keeps this from being done twice.</summary>
    public async Task<int> BookAsync(int amount)
    {
        var booking = Add(new Booking { AccountId = 1, Amount = amount }).Entity;
        await SaveChangesAsync();
        return booking.Id;
    }

    internal static BankDb Open(string connectionString)
    {
        var options = new DbContextOptionsBuilder<BankDb>();
        ShopDatabase.Use(options, connectionString);
        return new BankDb(options.Options);
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.AddAgentNetCommitLog().AddAgentNetOutbox().Entity<Account>().HasData(new Account { Id = 1, Balance = 100 });
}

public sealed class Account
{
    public int Id { get; set; }

    public int Balance { get; set; }

    public List<Booking> Bookings { get; } = [];
}

public sealed class Booking
{
    public int Id { get; set; }

    public int AccountId { get; set; }

    public int Amount { get; set; }
}
