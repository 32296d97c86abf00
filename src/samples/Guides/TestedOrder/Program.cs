using AgentNet;
using AgentNet.Testing;

var options = new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = "0.5" } };

// Test 1: run an order.
await using (var network = await TestNetwork.StartAsync(AddShop, options))
{
    await PayOrderAsync(network);
    Console.WriteLine(network.Timeline);
}

// Test 2: run the same order again and again, with a crash at another point each time.
try
{
    await TestNetwork.CrashEverywhereAsync(AddShop, PayOrderAsync, options);
}
catch (TestNetworkException failed)
{
    Console.WriteLine(failed.Message);
}

static void AddShop(AgentNetBuilder net) => net.AddAgent<Shop>().Services.AddFake<IMailer>();

static async Task PayOrderAsync(TestNetwork network)
{
    network.Fake("ship", (int order) => "Shipped");
    var task = await network.SubmitAsync((Shop shop) => shop.OrderAsync(17, default!));
    await network.SignalAsync("payment", "17");
    await task.ResultAsync(); // skips three days, and throws if the task fails
}

public interface IMailer
{
    Task SendAsync(string text);
}

[Agent("shop")]
public class Shop(IMailer mailer)
{
    [Capability("order")]
    public async Task<string> OrderAsync(int order, TaskContext context)
    {
        if (await context.WaitForAsync("payment", $"{order}", atMost: TimeSpan.FromDays(14)) is null) return "Cancelled";

        await context.DelayAsync(TimeSpan.FromDays(3));
        var result = await context.CallAsync<string>("ship", order);
        await mailer.SendAsync($"Order {order} is on its way."); // a bug: this belongs in a step
        return result;
    }
}
