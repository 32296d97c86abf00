using AgentNet;

var builder = WebApplication.CreateBuilder(args);
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent<Shop>());

var app = builder.Build();
app.MapAgentNet();
app.Run();

[Agent("shop")]
partial class Shop
{
    [Capability("order")]
    public async Task<string> OrderAsync(int order, TaskContext context)
    {
        Console.WriteLine($"Attempt {context.Attempt} starts in process {Environment.ProcessId}.");

        var receipt = await context.Steps.OnceAsync("charge", () => ChargeAsync(order));
        Console.WriteLine($"The receipt is {receipt}.");

        // The first attempt hangs here, so that you have time to kill the process.
        if (context.Attempt == 1) await Task.Delay(Timeout.Infinite, context.CancellationToken);

        return await context.CallAsync<string>("ship", order);
    }

    [Capability("ship")]
    public string Ship(int order) => $"Order {order} is shipped.";

    static Task<string> ChargeAsync(int order)
    {
        Console.WriteLine("The bank charges the card.");
        return Task.FromResult($"R-{order}");
    }
}
