using AgentNet;

var builder = WebApplication.CreateBuilder(args);
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent<Shop>());

var app = builder.Build();
app.MapAgentNet();
app.Run();

record Payment(decimal Amount);

[Agent("shop")]
partial class Shop
{
    [Capability("order")]
    public async Task<string> OrderAsync(int order, TaskContext context)
    {
        var payment = await context.WaitForAsync<Payment>("payment", $"{order}", atMost: TimeSpan.FromDays(3));
        return payment is null ? $"Order {order} is cancelled." : $"Order {order} is shipped for {payment.Amount} EUR.";
    }
}
