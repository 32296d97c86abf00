public record Order(int Id, string Customer, string Item, bool IsRefunded = false, string Note = "We are packing it.")
{
    public bool IsShipped { get; set; }
}

public class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder model) => model.AddAgentNetOutbox().Entity<Order>().HasData(
        new Order(1, "c1", "Desk lamp", Note: "Delivered on Monday.") { IsShipped = true },
        new Order(2, "c2", "Teapot", Note: "Delivered on Friday.") { IsShipped = true });
}
