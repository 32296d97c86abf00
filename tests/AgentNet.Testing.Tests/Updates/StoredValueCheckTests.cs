using AgentNet.Messages;
using AgentNet.Node.Updates;
using AgentNet.Schedules;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Updates;

/// <summary>What `agentnet check` says about sessions, memory and schedules.</summary>
public sealed class StoredValueCheckTests
{
    private readonly ScriptedModel _model = new();

    [Fact]
    public async Task A_session_whose_value_has_another_type_is_rebuilt_as_forecast()
    {
        AIContextProvider provider = new Keeper<List<string>>(["tea"]);
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("desk", _ => CreateDesk(provider)));
        _model.Reply("Noted.").Reply("Tea.");
        await AskAsync(network, "I like tea.");
        (await CheckAsync(network, net => net.AddAgent("desk", _ => CreateDesk(provider)))).Threads.Keys.ShouldBe([Forecast.GoesOn]);

        provider = new Keeper<Dictionary<string, int>>(new() { ["tea"] = 1 });

        (await CheckAsync(network, net => net.AddAgent("desk", _ => CreateDesk(provider)))).Threads.Keys.ShouldBe([Forecast.Rebuilt]);
        (await AskAsync(network, "What do I like?")).ShouldBe("Tea.");
        _model.Requests[^1].Select(message => message.Text).ShouldBe(["I like tea.", "Noted.", "What do I like?"]);
    }

    [Fact]
    public async Task A_value_in_memory_that_does_not_fit_its_new_type_fails_the_check()
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Basket>());
        await (await network.SubmitAsync<object>("fill", configure: task => task.Agent = "basket@ada")).ResultAsync();

        (await CheckAsync(network, net => net.AddAgent<Basket>())).Threads.Keys.ShouldBe([Forecast.GoesOn]);
        var report = await CheckAsync(network, net => net.AddAgent<CountingBasket>());

        report.Verdicts.Single(verdict => verdict.Forecast == Forecast.Fails).Reason.ShouldStartWith("The value 'basket items'");
    }

    [Theory]
    [InlineData("report", "GoesOn")]
    [InlineData("summary", "Stranded")]
    [InlineData("report with a field", "Fails")]
    public async Task A_stored_schedule_is_checked(string update, string forecast)
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("clerk", "report", (Report report) => report.Team));
        var task = new TaskRequest { Capability = "report", Input = Payload.FromObject(new Report("sales")) };
        await network.Services.GetRequiredService<ScheduleClient>().SaveAsync("daily", new Schedule { Times = "0 8 * * *", Task = task });
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));

        var checkedBuild = await CheckAsync(network, net => _ = update == "report with a field"
            ? net.AddAgent("clerk", "report", (LongerReport report) => report.Team)
            : net.AddAgent("clerk", update, (Report report) => report.Team));

        checkedBuild.Others.Keys.Select(key => $"{key}").ShouldBe([forecast]);
    }

    private static Task<CheckReport> CheckAsync(TestNetwork network, Action<AgentNetBuilder> build) =>
        UpdateCheck.RunAsync(network.Services, program => program.AddAgentNet(build));

    private static async Task<string> AskAsync(TestNetwork network, string message) =>
        await (await network.SubmitAsync<string>("desk", message, task => task.Agent = "desk@ada")).ResultAsync();

    private ChatClientAgent CreateDesk(AIContextProvider provider) => _model.AsAIAgent(new ChatClientAgentOptions { Name = "desk", AIContextProviders = [provider] });

    public sealed record Report(string Team);

    public sealed record LongerReport(string Team, int Year);

    [Agent("basket")]
    public sealed class Basket
    {
        [Capability("fill")]
        public async Task FillAsync(TaskContext context) =>
            await context.Memory.SetAsync<List<string>>("basket items", [.. await context.Memory.GetAsync<List<string>>("basket items") ?? [], "tea"]);
    }

    [Agent("basket")]
    public sealed class CountingBasket
    {
        [Capability("fill")]
        public async Task FillAsync(TaskContext context) => await context.Memory.SetAsync("basket items", await context.Memory.GetAsync<int>("basket items") + 1);
    }

    private sealed class Keeper<T>(T first) : AIContextProvider
        where T : class
    {
        protected override ValueTask<AIContext> ProvideAIContextAsync(InvokingContext context, CancellationToken cancellationToken = default)
        {
            context.Session!.StateBag.SetValue("likes", context.Session.StateBag.GetValue<T>("likes") ?? first);
            return new(new AIContext());
        }
    }
}
