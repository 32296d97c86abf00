using System.Collections.Concurrent;
using AgentNet.Dashboard.Agents;
using AgentNet.Dashboard.Network;
using AgentNet.Dashboard.People;
using AgentNet.Dashboard.Tasks;
using AgentNet.Diagnosis;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Tasks;
using AngleSharp.Dom;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Dashboard.Tests;

/// <summary>What the pages and the log show of a <see cref="TroubledShop"/>.</summary>
public sealed class FailureTests(FailureTests.ShopNode node) : IClassFixture<FailureTests.ShopNode>, IAsyncLifetime
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<BunitContext> _browsers = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _stop.CancelAsync();
        foreach (var browser in _browsers) await browser.DisposeAsync();
        _stop.Dispose();
    }

    [Fact]
    public async Task The_overview_counts_each_task_once_and_links_to_each_failure()
    {
        var page = await OpenAsync<Overview.Overview>("");

        // The two that wait are the turn and its question.
        await SeeAsync(page, ".tile .name, .tile b", "*Running|0|Queued|0|Waiting|2|Held|1|Failed|1");
        await SeeAsync(page, "[aria-label=Work] tbody tr", "*support 0 0 1 1 *");
        await Wait.UntilAsync(() => page.FindAll(".findings a, .failures a").Select(link => link.GetAttribute("href")).ToHashSet(), links => links.IsSupersetOf(
            ["tasks?capability=support&state=failed", "tasks?capability=order&state=held", "tasks/key", "tasks/tool"]));
        page.FindAll(".pool > span:first-child").Select(pool => pool.TextContent).ShouldBe(["checkout", "support"]);
    }

    [Theory]
    [InlineData("failed", "failed support Is anybody there? *does not accept the key*")]
    [InlineData("held", "held order *A teapot *The warehouse takes nothing back*")]
    [InlineData("waiting", "waiting support Please refund order 18. *|waiting ↳ ask-person *")]
    [InlineData("completed", "completed support tool failed Where is order 17? *")]
    public async Task A_tab_lists_the_tasks_with_its_name_and_the_words_of_their_users(string state, string rows)
    {
        var page = await OpenAsync<TaskList>($"tasks?state={state}");

        await SeeAsync(page, "tbody tr", rows);
        page.FindAll("tbody tr").Count.ShouldBe(rows.Split('|').Length);
    }

    [Fact]
    public async Task The_words_of_users_need_the_permission_for_the_input()
    {
        var list = await OpenAsync<TaskList>("tasks", may: "order");
        var task = await OpenAsync<TaskPage>("tasks/key", page => page.Add(one => one.Id, "key"), may: "order");

        await SeeAsync(list, "tbody", "*A teapot*");
        await SeeAsync(task, ".empty", "*the input is left out*");
        (list.Markup + task.Markup).ShouldNotContain("anybody");
    }

    [Fact]
    public async Task Agents_have_the_failures_of_their_threads_and_the_built_in_ones_are_folded()
    {
        var page = await OpenAsync<AgentList>("agents");

        await SeeAsync(page, "tbody tr", "checkout *|support * 0 1 1 *");
        page.Markup.ShouldNotContain("shop-workflows");
        await page.InvokeAsync(() => page.Find("[type=checkbox]").Change(true));
        await SeeAsync(page, "tbody tr", "*shop-workflows*");
    }

    [Fact]
    public async Task A_transcript_names_members_and_marks_what_has_failed()
    {
        var thread = (await node.Tasks.GetAsync("tool")).Request.Agent;

        var page = await OpenAsync<ConversationPage>("conversations/x", page => page.Add(one => one.Id, thread));

        await SeeAsync(page, ".failure", "billing The tool find_order failed.*|The answer failed. *does not accept the key*");
        await SeeAsync(page, ".said .member, .said strong, .talk .state", "billing|cannot|completed|failed");
        page.Markup.ShouldNotContain("handoff_to");
        page.FindAll("img").ShouldBeEmpty();
    }

    [Theory]
    [InlineData("tool", "1 step *|2 model triage/model 1 *|3 model billing/model 1 *|4 function billing/find_order * failed|5 model billing/model 2 *")]
    [InlineData("key", "1 step *|2 model triage/model 1 * failed")]
    public async Task Steps_stand_once_and_have_the_same_numbers_with_their_details(string id, string rows)
    {
        var page = await OpenAsync<TaskPage>($"tasks/{id}", page => page.Add(one => one.Id, id));
        await SeeAsync(page, ".steps tbody tr", rows);
        var numbers = page.FindAll(".steps td.number").Select(cell => $"{cell.TextContent}.").ToList();
        var failed = page.FindAll(".steps tr.failed td.number").Single().TextContent;
        page.FindAll(".timeline .what").Count.ShouldBe(2);

        await page.InvokeAsync(() => page.Find(".steps button").Click());

        await SeeAsync(page, ".steps summary > .quiet:first-child", string.Join('|', numbers));
        await SeeAsync(page, ".steps details[open] summary", $"{failed}. *failed*");
        page.FindAll(".steps table").ShouldBeEmpty();
    }

    [Fact]
    public void The_log_names_task_and_user_of_each_failure()
    {
        node.Log.ShouldContain(line => line.Contains("find_order failed") && line.EndsWith("(task tool, user ada)"));
        node.Log.ShouldContain(line => line.Contains("at task key (model-refused)") && line.EndsWith("(user ada)"));
    }

    [Fact]
    public async Task The_warning_about_a_key_goes_with_the_next_answer_and_the_counts_outlive_a_restart()
    {
        var own = new ShopNode();
        try
        {
            await own.InitializeAsync();
            await own.RestartAsync();
            var diagnosis = own.Services.GetRequiredService<NetworkDiagnosis>();
            await Wait.UntilAsync(() => diagnosis.FindAsync(), findings => findings.Any(finding => finding.Rule == "model-failing"));

            own.Model.Answer(ModelServer.Say("Yes."));
            await own.Tasks.RunAsync(TroubledShop.Message("again", "ada", "And now?"));

            (await diagnosis.FindAsync()).ShouldNotContain(finding => finding.Rule == "model-failing");
            var support = (await own.Tasks.GetStatisticsAsync()).Capabilities.Single(work => work.Name == "support");
            (support.Completed, support.Failed).ShouldBe((2, 1));
        }
        finally
        {
            await own.DisposeAsync();
        }
    }

    /// <summary>Waits until the texts of some elements, joined by '|', fit a pattern in which '*' stands for any text.</summary>
    private static Task<string> SeeAsync<T>(IRenderedComponent<T> page, string selector, string pattern)
        where T : IComponent
    {
        return Wait.UntilAsync(
            () => page.InvokeAsync(() => string.Join('|', page.FindAll(selector).Select(TextOf))),
            text => System.IO.Enumeration.FileSystemName.MatchesSimpleExpression(pattern, text, ignoreCase: false),
            condition: pattern);

        static string TextOf(IElement element) =>
            string.Join(' ', element.Descendants<IText>().SelectMany(text => text.Data.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)));
    }

    private async Task<IRenderedComponent<T>> OpenAsync<T>(
        string address, Action<ComponentParameterCollectionBuilder<T>>? parameters = null, string? may = null)
        where T : IComponent
    {
        var browser = await Pages.OpenAsync(node.Services, address, may: may);
        _browsers.Add(browser);
        browser.Services.GetRequiredService<NetworkMonitor>().Start(_stop.Token);
        return browser.Render(parameters);
    }

    public sealed class ShopNode : NodeFixture
    {
        private bool _hasTrouble;

        public ConcurrentQueue<string> Log { get; } = [];

        public TaskClient Tasks => Services.GetRequiredService<TaskClient>();

        internal ModelServer Model { get; } = new();

        public override async Task InitializeAsync()
        {
            await base.InitializeAsync();
            if (!_hasTrouble) await TroubledShop.CauseTroubleAsync(Tasks, Model);
            _hasTrouble = true;
        }

        public override async Task DisposeAsync()
        {
            await base.DisposeAsync();
            await Model.DisposeAsync();
        }

        protected override IHost Build()
        {
            var builder = TestHost.CreateWebBuilder(DataFolder, [.. TroubledShop.SettingsFor(Model), ("AgentNet:Tasks:EventsPerSnapshot", "3")]);
            builder.Logging.AddProvider(new Warnings(Log));
            GatewayHosting.AddAgentNet(builder, TroubledShop.AddAgents);
            var app = builder.Build();
            app.MapAgentNet();
            return app;
        }
    }

    private sealed class Warnings(ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, Microsoft.Extensions.Logging.EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) lines.Enqueue(formatter(state, exception));
        }

        public void Dispose()
        {
        }
    }
}
