using System.ComponentModel.DataAnnotations.Schema;

namespace AgentNet.EntityFrameworkCore.Tests;

public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddAgentNetOutbox();
}

public sealed record Order([property: DatabaseGenerated(DatabaseGeneratedOption.None)] int Id);

[Agent("shipper")]
public sealed class Shipper(TimeProvider clock)
{
    [Capability("ship")]
    public string Ship(Order order) => $"Shipped {order.Id}";

    [Capability("count-stock")]
    public Task CountStockAsync() => Task.Delay(TimeSpan.FromMinutes(8), clock);

    [Capability("await-payment")]
    public async Task<string?> AwaitPaymentAsync(Order order, TaskContext context) =>
        await context.WaitForAsync<string>("payment", $"{order.Id}", TimeSpan.FromDays(1));
}
