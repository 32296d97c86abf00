using System.Diagnostics;
using AgentNet;
using AgentNet.Gateway.Tests.Chats;
using AgentNet.People;

namespace Conformance.Chats;

/// <summary>Runs the official chat clients against an application whose agent runs in another process, which the clients' script kills.</summary>
internal static class ChatRules
{
    public const string AgentArgument = "chat-agent";

    public static async Task CheckAsync(Report report)
    {
        var folder = Directory.CreateTempSubdirectory("agentnet-conformance-");
        await using (var app = await StartApplicationAsync(folder.FullName))
        {
            using var stop = new CancellationTokenSource();
            var agents = KeepAgentRunningAsync(app.Urls.First(), folder.FullName, stop.Token);
            await report.InstallAsync("Chats");
            await report.RunAsync("Chats", "node", "clients.mjs", app.Urls.First(), folder.FullName);
            await stop.CancelAsync();
            await agents;
            await app.StopAsync();
        }

        folder.Delete(recursive: true);
    }

    /// <summary>Runs the node of the agent, until the process that has started it closes its input.</summary>
    public static async Task<int> RunAgentAsync(string url, string gates)
    {
        var builder = Host.CreateApplicationBuilder(["--AgentNet:Join", url, "--AgentNet:Service", "desk", "--AgentNet:TimeToFinish", "1s"]);
        builder.Logging.ClearProviders();
        builder.UseTestDefaults().AddAgentNet(new DeskModel(gates).AddTo);
        using var host = builder.Build();
        await host.StartAsync();
        await Console.In.ReadToEndAsync();
        await host.StopAsync();
        return 0;
    }

    private static async Task<WebApplication> StartApplicationAsync(string folder)
    {
        var builder = WebApplication.CreateBuilder(["--urls", "http://127.0.0.1:0", "--AgentNet:DataFolder", Path.Combine(folder, "data")]);
        builder.Configuration["Gateway:ReplaceByHistory"] = "true";
        builder.Logging.ClearProviders();
        HeaderSignIn.AddTo(builder.Services);
        builder.UseTestDefaults().AddAgentNet();
        var app = builder.Build();
        app.MapAgentNet("", AgentNetRoutes.Api);
        app.MapAgentChat("/chat", "support").RequireAuthorization();
        app.MapAgentChat("/chat6", "support", chat => chat.AiSdkVersion = 6).RequireAuthorization();
        app.MapPost("/staff/{order}", ApproveAsync);
        await app.StartAsync();
        await app.WaitUntilReadyAsync();
        return app;
    }

    private static async Task ApproveAsync(string order, InboxClient inbox) =>
        await inbox.AnswerAsync((await inbox.GetAsync()).Single(question => question.Text.Contains(order, StringComparison.Ordinal)).Id, "yes", "staff");

    private static async Task KeepAgentRunningAsync(string url, string gates, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            string[] arguments = [typeof(ChatRules).Assembly.Location, AgentArgument, url, gates];
            using var agent = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardInput = true })!;
            await using (stop.Register(agent.StandardInput.Close)) await agent.WaitForExitAsync(CancellationToken.None);
        }
    }
}
