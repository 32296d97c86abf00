using AgentNet;

var builder = WebApplication.CreateBuilder(args);
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent<Shop>());

var app = builder.Build();
app.MapAgentNet();
app.Run();

[Agent("shop")]
class Shop
{
    [Capability("order")]
    public async Task<string> OrderAsync(int order, TaskContext context)
    {
        await context.Steps.OnceAsync("reserve", () => PrintAsync("reserves the goods"), undo: () => PrintAsync("releases the goods"));
        await context.Steps.OnceAsync("charge", () => ChargeAsync(order), undo: receipt => PrintAsync($"refunds {receipt}"));

        await context.WaitForAsync("packed", $"{order}");
        return $"Order {order} is shipped.";
    }

    static async Task<string> ChargeAsync(int order)
    {
        await PrintAsync($"charges the card, with receipt R-{order}");
        return $"R-{order}";
    }

    static Task PrintAsync(string text) => Console.Out.WriteLineAsync($"Process {Environment.ProcessId} {text}.");
}
