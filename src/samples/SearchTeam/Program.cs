using AgentNet;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Tasks;

var builder = Host.CreateApplicationBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Error);
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent<Searcher>().AddAgent<Calculator>());
using var host = builder.Build();
await host.StartAsync();
var (tasks, agents) = (host.Services.GetRequiredService<TaskClient>(), host.Services.GetRequiredService<AgentClient>());

Console.WriteLine($"{Searcher.Heights.Count} questions for two searchers: how high is each mountain?");
var questions = await tasks.SubmitAsync([.. Searcher.Heights.Keys.Select(mountain =>
    new TaskRequest { Capability = "find-height", Input = Payload.FromObject(mountain) })]);
var answers = 0;
await foreach (var answer in Task.WhenEach(questions.Select(question => tasks.WaitAsync(question.Id))))
{
    var ended = await answer;
    Console.WriteLine($"{ended.AgentId}: {await tasks.ReadAsync<string>(ended.Result)}");
    if (++answers != 2) continue;

    await agents.PauseAsync(ended.AgentId, "lunch");
    Console.WriteLine($"{ended.AgentId} is paused: it finishes what it has, and the other one does the rest.");
}

// An agent stays paused until it is resumed, even if the program restarts.
await agents.ResumeAsync("searcher");
await host.StopAsync();

[Agent("searcher", Instances = 2, MaxConcurrency = 1)]
class Searcher
{
    public static readonly Dictionary<string, int> Heights = new()
    {
        ["Everest"] = 8849, ["Aconcagua"] = 6961, ["Denali"] = 6190, ["Kilimanjaro"] = 5895,
        ["Elbrus"] = 5642, ["Mont Blanc"] = 4806, ["Fuji"] = 3776, ["Ben Nevis"] = 1345,
    };

    [Capability("find-height", Description = "Finds out how high a mountain is.")]
    public async Task<string> FindAsync(string mountain, TaskContext context)
    {
        await Task.Delay(300, context.CancellationToken);   // a search takes its time
        return $"{mountain} is {Heights[mountain]} m high; {await context.CallAsync<string>("to-feet", Heights[mountain])}.";
    }
}

[Agent("calculator", Instances = 1)]
class Calculator
{
    [Capability("to-feet", Description = "Converts meters to feet.")]
    public string ToFeet(int meters, TaskContext context) => $"{context.AgentId} makes that {meters / 0.3048:N0} feet";
}
