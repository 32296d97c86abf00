using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Cli.Tests.Commands.Retries;

/// <summary>A node with a shop that has a bug, and that counts everything it does.</summary>
public sealed class ShopNode : NodeFixture
{
    public Ledger Effects { get; } = new();

    internal Task<Outcome> RunAsync(params string[] command) => Outcome.OfAsync([.. command, "--data", DataFolder]).WaitAsync(TimeSpan.FromMinutes(2));

    protected override IHost Build()
    {
        var builder = TestHost.CreateWebBuilder(DataFolder, ("AgentNet:Tasks:ChangedCalls", "hold"));
        builder.Services.AddSingleton(Effects);
        builder.AddAgentNet(net => net.AddAgent<Shop>());
        var app = builder.Build();
        app.MapAgentNet();
        return app;
    }

    public sealed class Ledger : ConcurrentQueue<string>
    {
        public bool IsFixed { get; set; }

        public Task<string> AddAsync(string effect)
        {
            Enqueue(effect);
            return Task.FromResult(effect);
        }
    }

    private sealed record Order(string Id, Guid? Nonce = null);

    private sealed record Parcel(int Grams);

    [Agent("shop")]
    private sealed class Shop(Ledger effects)
    {
        [Capability("order")]
        public async Task<string> OrderAsync(Order order, TaskContext context)
        {
            await context.CallAsync<string>("charge", order);
            await context.Steps.OnceAsync("reserve", () => effects.AddAsync($"reserve {order.Id}"));
            return await context.CallAsync<string>("ship", order);
        }

        [Capability("order-or-refund")]
        public async Task<string> OrderOrRefundAsync(Order order, TaskContext context)
        {
            try
            {
                return await OrderAsync(order, context);
            }
            catch (SubTaskException)
            {
                await context.Steps.OnceAsync("refund", () => effects.AddAsync($"refund {order.Id}"));
                throw;
            }
        }

        /// <summary>Its call has another input after the sleep, so the task is held.</summary>
        [Capability("careless-order")]
        public static async Task<string> OrderCarelesslyAsync(Order order, TaskContext context)
        {
            var receipt = await context.CallAsync<string>("charge", order with { Nonce = Guid.NewGuid() });
            await context.WaitForAsync("packed", order.Id);
            return receipt;
        }

        [Capability("saga")]
        public async Task SagaAsync(Order order, TaskContext context)
        {
            await context.Steps.OnceAsync("reserve", () => effects.AddAsync($"reserve {order.Id}"), undo: _ => effects.AddAsync($"release {order.Id}"));
            await context.CallAsync<string>("charge", order, undo: _ => throw new PermanentTaskException("broken", "Refunds are broken."));
            await context.WaitForAsync("packed", order.Id);
        }

        [Capability("weigh")]
        public static async Task<int> WeighAsync(Order order, TaskContext context) => (await context.WaitForAsync<Parcel>("weighed", order.Id))!.Grams;

        [Capability("charge")]
        public Task<string> ChargeAsync(Order order) => effects.AddAsync($"charge {order.Id}");

        [Capability("ship")]
        public async Task<string> ShipAsync(Order order, TaskContext context)
        {
            await context.Steps.OnceAsync("label", () => effects.AddAsync($"label {order.Id}"));
            return effects.IsFixed ? await effects.AddAsync($"ship {order.Id}") : throw new PermanentTaskException("broken", "Shipping is broken.");
        }
    }
}
