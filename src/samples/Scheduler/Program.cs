using AgentNet;
using AgentNet.Messages;
using AgentNet.Tasks;

var builder = Host.CreateApplicationBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Error);
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent<Cook>());
using var host = builder.Build();
await host.StartAsync();
var tasks = host.Services.GetRequiredService<TaskClient>();

// The id of a task can never be used for another one, so each run has new ids.
var evening = Guid.NewGuid().ToString("n");
TaskRequest Plan(string dish, params string[] after) => new()
{
    Id = $"{dish}-{evening}",
    Name = dish,
    Capability = "cook",
    Input = Payload.FromObject(dish),
    Dependencies = { after.Select(other => $"{other}-{evening}") },
    MaxRetries = 2,
    RetryDelay = 100,
};

Console.WriteLine("The plan: dough, then pizza; salad beside them; and a souffle, which gets two retries.");
TaskRequest[] plan = [Plan("dough"), Plan("pizza", after: "dough"), Plan("salad"), Plan("souffle")];
await tasks.SubmitAsync(plan);
foreach (var task in plan)
{
    var ended = await tasks.WaitAsync(task.Id);
    Console.WriteLine($"{task.Name}: {ended.State}. {ended.Problem?.Message ?? await tasks.ReadAsync<string>(ended.Result)}");
}

var totals = (await tasks.GetStatisticsAsync()).Totals;
Console.WriteLine($"All runs so far: {totals.Completed} tasks completed, {totals.Failed} failed, {totals.Retried} retries.");
await host.StopAsync();

[Agent("cook")]
class Cook
{
    [Capability("cook", Description = "Makes a dish.")]
    public async Task<string> CookAsync(string dish, TaskContext context)
    {
        Console.WriteLine($"  {context.AgentId} makes {dish}, attempt {context.Attempt}");
        await Task.Delay(200, context.CancellationToken);
        return dish == "souffle" ? throw new InvalidOperationException("The souffle collapsed.") : $"{dish} is ready";
    }
}
