using AgentNet;

var builder = WebApplication.CreateBuilder(args);
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent<Shop>());

var app = builder.Build();
app.MapAgentNet();
app.Run();

[Agent("shop")]
class Shop
{
    [Capability("refund")]
    public async Task<string> RefundAsync(int order, TaskContext context)
    {
        await context.Steps.OnceAsync("pay", () => PrintAsync($"pays the refund for order {order}"));
        await context.WaitForAsync("bank-confirmed", $"{order}"); // can take days
        await context.Steps.OnceAsync("mail", () => PrintAsync("mails the customer"));
        return "Refunded";
    }

    static Task PrintAsync(string text) => Console.Out.WriteLineAsync($"Process {Environment.ProcessId} {text}.");
}
