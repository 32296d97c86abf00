public record Order(int Id, string Customer, string Item, bool IsRefunded = false, string Note = "We are packing it.")
{
    public bool IsShipped { get; set; }
}

public record Payout(int Id, int OrderId);

public class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Payout> Payouts => Set<Payout>();

    protected override void OnModelCreating(ModelBuilder model) => model.AddAgentNetOutbox().AddAgentNetCommitLog().Entity<Order>().HasData(
        new Order(1, "c1", "Desk lamp", Note: "Delivered on Monday.") { IsShipped = true },
        new Order(2, "c2", "Teapot", Note: "Delivered on Friday.") { IsShipped = true });
}
