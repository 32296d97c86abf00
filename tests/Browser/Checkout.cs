using System.Collections.Concurrent;
using AgentNet;

namespace BrowserTests;

/// <summary>Takes orders, with two mistakes that must not charge a customer twice.</summary>
[Agent("checkout", MaxConcurrency = 10)]
internal sealed class Checkout
{
    /// <summary>How often each customer was charged.</summary>
    public static ConcurrentDictionary<string, int> Charges { get; } = [];

    /// <summary>The customers whose orders fail after the charge.</summary>
    public static ConcurrentDictionary<string, bool> Unshippable { get; } = [];

    [Capability("charge", Description = "Takes money from a customer.")]
    public int Charge(Payment payment) => Charges.AddOrUpdate(payment.Customer, 1, (_, charges) => charges + 1);

    [Capability("order", Description = "Charges a customer, and ships a parcel.")]
    public async Task<string> OrderAsync(string customer, TaskContext context)
    {
        await context.Steps.OnceAsync("reserve", () => Task.FromResult("shelf 7"));
        await context.CallAsync<int>("charge", new Payment(customer, "order"));
        return await context.Steps.OnceAsync("ship", () => Unshippable.ContainsKey(customer)
            ? throw new PermanentTaskException("no-carrier", "No carrier delivers to this address.")
            : Task.FromResult($"Shipped to {customer}."));
    }

    /// <summary>The reference is another one after the sleep, so the task is held.</summary>
    [Capability("subscribe", Description = "Charges a customer, and welcomes them later.")]
    public async Task<string> SubscribeAsync(string customer, TaskContext context)
    {
        await context.CallAsync<int>("charge", new Payment(customer, $"{Guid.NewGuid()}"));
        await context.DelayAsync(TimeSpan.FromSeconds(12));
        return $"Welcome, {customer}.";
    }
}

internal sealed record Payment(string Customer, string Reference);
