using AgentNet;

namespace Conformance;

/// <summary>A node with a fast agent, a slow one, one that returns a picture, and one that asks a question.</summary>
internal sealed class TestNode(WebApplication app, DirectoryInfo folder) : IAsyncDisposable
{
    public string Url => app.Urls.First();

    public static async Task<TestNode> StartAsync()
    {
        var folder = Directory.CreateTempSubdirectory("agentnet-conformance-");
        var builder = WebApplication.CreateBuilder(["--urls", "http://127.0.0.1:0", "--AgentNet:DataFolder", folder.FullName, "--AgentNet:PrivateHosts:0", "127.0.0.1"]);
        builder.Logging.ClearProviders();
        builder.UseTestDefaults().AddAgentNet(net => net
            .AddAgent("greeter", "greet", (Person person) => $"Hello, {person.Name}!", "Greets a person by name.")
            .AddAgent("painter", "draw", (string text) => new object[] { new { type = "text", text }, new { type = "image", mimeType = "image/png", data = "AQID" } })
            .AddAgent("asker", "ask", (TaskContext task) => task.ApproveAsync("May I?"))
            .AddAgent("sleeper", "sleep", async (double seconds, CancellationToken stop) =>
            {
                await Task.Delay(TimeSpan.FromSeconds(seconds), stop);
                return seconds;
            }));
        var app = builder.Build();
        app.MapAgentNet();
        await app.StartAsync();
        await app.WaitUntilReadyAsync();
        return new TestNode(app, folder);
    }

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
        folder.Delete(recursive: true);
    }

    private sealed record Person(string Name);
}
