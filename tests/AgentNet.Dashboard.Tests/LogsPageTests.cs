using AgentNet.Dashboard.Logs;
using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Dashboard.Tests;

public sealed class LogsPageTests(GuardedNode node) : IClassFixture<GuardedNode>
{
    [Fact]
    public async Task The_form_searches_and_a_line_stays_text()
    {
        var logger = node.Services.GetRequiredService<ILogger<LogsPageTests>>();
        logger.LogWarning("The <b>pantry</b> of {TaskId} is empty.", "cook");
        logger.LogInformation("The pantry is full.");
        await using var browser = await Pages.OpenAsync(node.Services, "logs?text=pantry");
        var page = browser.Render<LogsPage>();
        await Wait.UntilAsync(() => page.FindAll("tbody tr").Count, rows => rows == 2);

        await page.InvokeAsync(() => page.Find("select").Change("warning"));
        await page.InvokeAsync(() => page.Find("form").Submit());

        await Wait.UntilAsync(() => page.FindAll("tbody tr").Count, rows => rows == 1);
        page.Find("tbody").TextContent.ShouldContain("The <b>pantry</b> of cook is empty.");
        page.Find("tbody a").GetAttribute("href").ShouldBe("logs?task=cook");
    }

    [Fact]
    public async Task A_bad_filter_is_explained()
    {
        await using var browser = await Pages.OpenAsync(node.Services, "logs?since=soon");

        var page = browser.Render<LogsPage>();

        await Wait.UntilAsync(() => page.Markup, markup => markup.Contains("Use an age such as 15m"));
    }
}
