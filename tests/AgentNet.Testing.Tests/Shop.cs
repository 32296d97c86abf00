namespace AgentNet.Testing.Tests;

/// <summary>The order process of docs/durable/testing.md.</summary>
[Agent("shop")]
public sealed class Shop
{
    [Capability("order")]
    public async Task<string> OrderAsync(Order order, TaskContext context)
    {
        await context.CallAsync<string>("send-mail", new Mail($"Please pay order {order.Number}."));
        var payment = await context.WaitForAsync<Payment>("payment", $"{order.Number}", atMost: TimeSpan.FromDays(14));
        if (payment is null) return "Cancelled";

        await context.DelayAsync(TimeSpan.FromDays(3));
        await context.CallAsync<string>("send-mail", new Mail($"Order {order.Number} is on its way."));
        return "Shipped";
    }
}

public sealed record Order(int Number);

public sealed record Payment(decimal Amount);

public sealed record Mail(string Text);

public interface IMailer
{
    Task SendAsync(string text);
}
