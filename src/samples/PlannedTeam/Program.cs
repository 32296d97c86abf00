using System.Diagnostics;
using AgentNet;
using AgentNet.Registry;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

// This node has the members of the team. It starts a second node for the planner, kills it halfway, and starts another.
// In Development, the other nodes join without a key.
var builder = WebApplication.CreateBuilder(
    ["--environment", "Development", "--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "Critical", .. args]);
var isPlanner = builder.Configuration["AgentNet:Service"] == "planner";
if (!isPlanner)
{
    builder.Configuration["AgentNet:HostedWorkers:cashier:Command"] = $"{(OperatingSystem.IsWindows() ? "python" : "python3")} cashier.py";
    builder.Configuration["AgentNet:HostedWorkers:cashier:Folder"] = AppContext.BaseDirectory;
}

builder.Services.AddSingleton<IChatClient, ScriptedPlanner>();
builder.AddAgentNet(defaults: "0.5", net => _ = isPlanner ? net.AddAgent<Planner>() : net.AddAgent<Bookings>());
await using var app = builder.Build();
app.MapAgentNet();
await app.StartAsync();
await app.WaitUntilReadyAsync();
await (isPlanner ? Console.In.ReadToEndAsync() : PlanTripAsync());
await app.StopAsync();

async Task PlanTripAsync()
{
    Console.WriteLine("The planner's model is a script, not a language model.");
    var start = new ProcessStartInfo("dotnet", [typeof(Planner).Assembly.Location, "--AgentNet:Service", "planner", "--AgentNet:Join", app.Urls.First()]);
    start.RedirectStandardInput = true;   // the node stops when its input ends
    using var first = Process.Start(start)!;
    var registry = app.Services.GetRequiredService<AgentRegistry>();
    if (!await registry.WaitUntilAsync(() => registry.View.Offering("plan").Any() && registry.View.Offering("cashier").Any(), TimeSpan.FromMinutes(2)))
        throw new TimeoutException("The planner or the cashier has not started. The cashier needs Python 3.");

    var plan = app.Services.GetRequiredService<TaskClient>().CallAsync<string>("plan", "Book a weekend in Lisbon, and say what it costs.");
    await await Task.WhenAny(Bookings.Halfway.Task, plan);
    first.Kill();
    Console.WriteLine("The planner's node is killed. Another one takes over.");
    using var second = Process.Start(start)!;
    Console.WriteLine(await plan);
    second.StandardInput.Close();
    await second.WaitForExitAsync();
}

[Agent("planner")]
class Planner(IChatClient model, AgentRegistry registry, IServiceProvider services)
{
    [Capability("plan")]
    public async Task<string> PlanAsync(string goal, TaskContext context)
    {
        // The registry may change, and a replay needs the same team.
        var names = await context.Steps.OnceAsync("find the team", () => Task.FromResult(
            registry.View.Agents.Where(agent => agent.Tags.Contains("trips")).SelectMany(agent => agent.Capabilities).Distinct().Order().ToList()));
        var team = AgentWorkflowBuilder.CreateMagenticBuilderWith(model.AsAIAgent(new ChatClientAgentOptions { Id = "manager", Name = "manager" }))
            .AddParticipants(names.Select(services.GetRequiredKeyedService<AIAgent>)).RequirePlanSignoff(false).WithMaxRounds(10).Build();
        await using var run = await context.RunWorkflowAsync(team, new List<ChatMessage> { new(ChatRole.User, goal) });
        return run.OutgoingEvents.OfType<WorkflowOutputEvent>().Select(output => output.As<List<ChatMessage>>()).Last(answer => answer is not null)![^1].Text;
    }
}

[Agent("bookings", Tags = ["trips"])]
class Bookings
{
    public static readonly TaskCompletionSource Halfway = new();

    [Capability("flights", Description = "Books flights.")]
    public string BookFlight(string wish) => Book("flight", 180);

    [Capability("hotels", Description = "Books hotels.")]
    public string BookHotel(string wish) => Book("hotel", 240);

    private static string Book(string what, int price)
    {
        Console.WriteLine($"Booked a {what}.");
        if (what == "hotel") Halfway.TrySetResult();
        return $"The {what} costs {price} EUR.";
    }
}
