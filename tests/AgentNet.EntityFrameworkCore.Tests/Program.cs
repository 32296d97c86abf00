using AgentNet;
using AgentNet.EntityFrameworkCore.Tests;

if (args is ["teller", .. var ofTeller])
{
    await Teller.RunAsync(ofTeller);
    return;
}

// Arguments: the data folder, the connection string, and the first and last order. It prints the number of each order before its transaction.
using var host = CrashTests.BuildShop(args[0], args[1]);
await host.StartAsync();
await host.WaitUntilReadyAsync();
for (var number = int.Parse(args[2]); number <= int.Parse(args[3]); number++)
{
    Console.WriteLine(number);
    await using var scope = host.Services.CreateAsyncScope();
    var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
    await using var transaction = await db.Database.BeginTransactionAsync();
    db.SubmitTask("ship", db.Orders.Add(new Order(number)).Entity);
    db.SendSignal("ordered", $"{number}");
    await db.SaveChangesAsync();
    await (number % 2 == 0 ? transaction.CommitAsync() : transaction.RollbackAsync());
}

// It ends with the test, which keeps its input open.
await Console.In.ReadToEndAsync();
