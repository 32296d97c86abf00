using AgentNet;
using AgentNet.Dashboard;
using AgentNet.Dashboard.Tests;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;

namespace BrowserTests;

/// <summary>How an operator finds out what is wrong in a <see cref="TroubledShop"/>.</summary>
/// <param name="pictures">The folder for pictures; null for none.</param>
internal sealed class FailureStories(Visitor visitor, string? pictures)
{
    public List<(string Name, Func<Task> Story)> All => [("each failure is three clicks from the overview", FindFailuresAsync)];

    private IPage Page => visitor.Page;

    private async Task FindFailuresAsync()
    {
        using var folder = new TemporaryFolder();
        await using var model = new ModelServer();
        var builder = WebApplication.CreateBuilder(
        [
            "--urls=http://127.0.0.1:0", $"--AgentNet:DataFolder={folder.Path}", "--AgentNet:Name=n1", "--AgentNet:Port=0",
            .. TroubledShop.SettingsFor(model).Select(setting => $"--{setting.Key}={setting.Value}"),
        ]);
        builder.Logging.ClearProviders();
        builder.UseTestDefaults().AddAgentNet(TroubledShop.AddAgents);
        await using var app = builder.Build();
        app.MapAgentNet();
        app.MapAgentNetDashboard();
        await app.StartAsync();
        try
        {
            await app.WaitUntilReadyAsync();
            await TroubledShop.CauseTroubleAsync(app.Services.GetRequiredService<TaskClient>(), model);
            await VisitAsync(new Uri($"{app.Urls.Single()}/dashboard/"));
        }
        finally
        {
            await app.StopAsync();
        }
    }

    private async Task VisitAsync(Uri overview)
    {
        await visitor.StartAnewAsync();
        await visitor.GoToAsync(overview);
        foreach (var (name, count) in ((string, int)[])[("Running", 0), ("Queued", 0), ("Waiting", 2), ("Held", 1), ("Failed", 1)])
            await Page.Locator($".tile:has(.name:text-is('{name}')) b:text-is('{count}')").WaitForAsync();
        await Page.Locator("tr:has(a:text-is('support')) a.bad:text-is('1')").WaitForAsync();
        await visitor.CheckAsync(pictures, "failures");

        await FindAsync("wrong-key", "does not accept the key", ".findings article:has-text('language model') a", "td a:text-is('support')");
        await FindAsync("failed-tool", "no such column: carrier", ".failures a:has-text('find_order')", "button:has-text('Show details')");
        await FindAsync("held-task", "This task is held.", ".findings article:has-text('is held') a", "td a:text-is('order')");
        await FindAsync("failed-tasks", "Please refund order 18.", "nav a:has-text('Tasks')");
        await FindAsync("failed-steps", "billing/find_order", ".failures a:has-text('find_order')");
        await FindAsync("failed-turns", "The tool find_order failed.", ".failures a:has-text('find_order')", ".facts a:text-is('support@main')");
        await FindAsync("failed-agents", "built-in agents", "nav a:has-text('Agents')");

        async Task FindAsync(string picture, string cause, params string[] clicks)
        {
            await visitor.GoToAsync(overview);
            foreach (var target in clicks) await Page.Locator(target).First.ClickAsync();
            await Page.Locator("main:not(:has(.tiles)):not(:has(.tabs .filter))").GetByText(cause).First.WaitForAsync();
            await visitor.CheckAsync(pictures, picture);
        }
    }
}
