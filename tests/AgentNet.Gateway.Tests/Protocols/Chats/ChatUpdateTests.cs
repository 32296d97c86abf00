using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Node.Updates;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Testing.Tests.Updates;
using AgentNet.Tests.Profiles;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>A node is restarted with another release of its assistant, while a payment waits for its approval.</summary>
[NotUnder(Profile.Tenant, "The chat and the API are called without a tenant.")]
public sealed class ChatUpdateTests : NodeFixture
{
    private static readonly Design.Tool Pay = new("pay", Guard.Role);
    private static readonly Design.Member Cashier = new("member1", [new("find", Guard.None), Pay]);

    private readonly Assistant _assistant = new(Team(Cashier with { IsKeyed = true }));

    private ChatPage Chat => new(Url, "/chat", "ada", "main");

    [Theory]
    [InlineData("yes", new[] { 1001, 1002 })]
    [InlineData("no", new[] { 1001 })]
    public async Task The_team_finishes_the_call_of_a_keyed_member_that_has_become_local(string answer, int[] jobs)
    {
        await Chat.SayAsync("word1 find:1001 pay:1002");

        await DeployAsync(Team(Cashier));
        await AnswerAsync(answer);

        var exchange = await WaitForAsync(one => $"{one["state"]}" == "completed");
        _assistant.Effects.Select(effect => effect.Job).ShouldBe(jobs);
        StatesOf(exchange, "pay").ShouldBe([answer == "yes" ? "completed" : "denied"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_call_without_its_function_is_shown_as_held_until_an_operator_drops_it(bool staysKeyed)
    {
        await Chat.SayAsync("word1 find:1001 pay:1002");

        await DeployAsync(Team(Cashier with { IsKeyed = staysKeyed, Tools = Cashier.Tools.Remove(Pay) }));
        var response = await AnswerAsync("yes");

        await WaitForAsync(one => one["isHeld"]?.GetValue<bool>() == true);
        response["isHeld"]!.GetValue<bool>().ShouldBeTrue();

        await Wait.UntilAsync(DropAsync, state => state == "completed");
        StatesOf(await WaitForAsync(one => $"{one["state"]}" == "completed"), "pay").ShouldBe(["failed"]);
        _assistant.Effects.Select(effect => effect.Job).ShouldBe([1001]);

        // A deployment wakes each held task once, and the operator's request is refused at that moment.
        async Task<string> DropAsync()
        {
            if (await Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Held = true, Limit = 2 }) is [var held])
            {
                var retry = Services.GetRequiredService<RetryClient>().RetryAsync(held.Request.Id, new RetryOptions { Again = true, Confirm = true });
                (await Record.ExceptionAsync(() => retry) is null or AgentNetException).ShouldBeTrue();
            }

            return $"{(await WaitForAsync(_ => true))["state"]}";
        }
    }

    [Fact]
    public async Task The_check_does_not_call_a_member_that_becomes_local_stranded()
    {
        await Chat.SayAsync("word1 find:1001 pay:1002");

        // The check reads the registry from the store, which gets it a moment after the start.
        var agents = Services.GetRequiredService<AgentCatalog>().Agents;
        await Wait.UntilAsync(
            Services.GetRequiredService<DescriptorStore>().LoadAgentsAsync,
            parts => parts.SelectMany(part => part.Bucket.Entries.Values).DistinctBy(agent => agent.Name).Count() == agents.Count());

        var build = new Assistant(Team(Cashier));
        var report = await UpdateCheck.RunAsync(Services, program => program.AddAgentNet(net => build.AddTo(net, addsAllKeyed: false)));

        report.Verdicts.Single(verdict => verdict.Name == Cashier.Id).Forecast.ShouldBe(Forecast.Unknown);
    }

    protected override IHost Build()
    {
        var builder = TestHost.CreateWebBuilder(DataFolder);
        builder.UseProfile();
        HeaderSignIn.AddTo(builder.Services);
        builder.AddAgentNet(net => _assistant.AddTo(net, addsAllKeyed: false));
        var app = builder.Build();
        app.MapAgentChat("/chat", "desk");
        app.MapAgentNet();
        return app;
    }

    private static Design Team(Design.Member cashier) => new(Pattern.Handoff, [new("member0", []), cashier]);

    private static IEnumerable<string> StatesOf(JsonNode exchange, string function) =>
        from step in exchange["steps"]!.AsArray()
        from call in step["calls"]?.AsArray() ?? []
        where $"{call["name"]}" == function
        select $"{call["state"]}";

    private async Task DeployAsync(Design design)
    {
        _assistant.Deploy(design);
        await RestartAsync();
    }

    private async Task<JsonNode> AnswerAsync(string answer)
    {
        var question = (await Services.GetRequiredService<InboxClient>().GetAsync()).ShouldHaveSingleItem();
        var api = new ChatPage(Url, "/v1", User: null, Thread: "");
        return (await api.PostAsync($"inbox/{Uri.EscapeDataString(question.Id)}?wait=30", new { answer })).Json;
    }

    private Task<JsonNode> WaitForAsync(Func<JsonNode, bool> holds) => Wait.UntilAsync(async () => (await Chat.GetExchangesAsync())[0]!, holds);
}
