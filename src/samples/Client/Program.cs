using System.Text.Json;
using AgentNet;

// Start a network with `agentnet dev` first.
await using var net = await AgentNetClient.JoinAsync(
    args.FirstOrDefault() ?? "http://localhost:8080", defaults: "0.5", agents => agents.AddAgent<Listener>());

var answer = await net.CallAsync<JsonElement>("calculate", new { expression = "6 * 7" });
Console.WriteLine($"Another program's agent says that 6 * 7 is {answer.GetProperty("text")}.");
Console.WriteLine(await net.Messages.RequestAsync<string>("listener", "greet", "Ada"));

// Sends a message to all agents with this tag. The agent below adds each message to a set that all programs share.
await net.Messages.BroadcastAsync("news", "rain", tag: "listens");
await foreach (var heard in net.State.WatchAsync("heard"))
{
    if (heard is null) continue;
    Console.WriteLine(string.Join(", ", heard.GetElements<string>()));
    break;
}

Console.WriteLine($"Visits so far: {await net.State.IncrementAsync("visits", durable: true)}");
try
{
    await net.CallAsync<string>("sing");
}
catch (AgentNetException refused) when (refused.Code == "unknown-capability")
{
    Console.WriteLine(refused.Message);
}

[Agent("listener", Instances = 1, Tags = ["listens"])]
class Listener
{
    [MessageHandler("greet")]
    public string Greet(string name) => $"Hello, {name}!";

    [MessageHandler("news")]
    public Task HearAsync(string news, MessageContext context) => context.State.AddAsync("heard", $"{context.AgentId} heard of {news}");
}
