using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Retries;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

/// <summary>Work without a history cannot tell which of its calls are done, so only one try may run functions.</summary>
public sealed class UnrecordedCallTests
{
    private readonly Clerk _clerk = new();

    [Theory]
    [InlineData("agent", "0.4", 1)]
    [InlineData("own loop", "0.4", 1)]
    [InlineData("agent", "0.3", 2)]
    public async Task A_later_attempt_runs_no_function(string text, string defaults, int payments)
    {
        await using var network = await StartAsync(defaults);
        _clerk.Fails = attempt => attempt == 1 ? new IOException("The disk is full.") : null;

        var task = await network.SubmitAsync<string>("serve", text);
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));

        _clerk.Payments.ShouldBe(payments);
        ((await task.GetAsync()).Problem?.Code).ShouldBe(payments == 1 ? "unsupported-wiring" : null);
    }

    [Fact]
    public async Task Neither_does_that_of_a_durable_message()
    {
        await using var network = await StartAsync();
        _clerk.Fails = attempt => attempt == 1 ? new IOException("The disk is full.") : null;

        await network.Services.GetRequiredService<MessageClient>().SendDurableAsync("desk", "read", "agent");
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));

        (_clerk.Attempts, _clerk.Payments).ShouldBe((2, 1));
    }

    [Fact]
    public async Task An_attempt_that_has_run_no_function_is_retried()
    {
        await using var network = await StartAsync();

        (await (await network.SubmitAsync<string>("serve", "outage")).ResultAsync()).ShouldBe("Paid.");

        (_clerk.Attempts, _clerk.Payments).ShouldBe((2, 1));
    }

    [Theory]
    [InlineData("again again", "an earlier try has run pay")]
    [InlineData("retry again", "an earlier try has run pay")]
    [InlineData("again retry", "an earlier try has run pay")]
    [InlineData("expire again", "has expired")]
    public async Task No_series_of_tries_gets_past_the_first_call(string actions, string reason)
    {
        await using var network = await StartAsync();
        _clerk.Fails = _ => new PermanentTaskException("sold-out", "There is none left.");
        var last = await SendAsync(network, replaces: null);

        foreach (var action in actions.Split(' '))
        {
            if (action == "expire") await network.ExpireTasksAsync();
            else last = action == "again" ? await SendAsync(network, last.Number) : await RetryAsync(network, last);
        }

        _clerk.Payments.ShouldBe(1);
        last.Problem.Message.ShouldContain(reason);
    }

    private static async Task<TaskInfo> SendAsync(TestNetwork network, long? replaces) =>
        await (await network.SendAsync("desk", new TextContent("agent"), replaces)).GetAsync();

    private static async Task<TaskInfo> RetryAsync(TestNetwork network, TaskInfo failed)
    {
        var plan = await network.Services.GetRequiredService<RetryClient>().RetryAsync(failed.Request.Id);
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));
        return await network.GetTask<string>(plan.RetryId).GetAsync();
    }

    private Task<TestNetwork> StartAsync(string defaults = TestDefaults.Newest) => TestNetwork.StartAsync(
        net => net.AddAgent<Desk>().Services.AddScriptedModel().AddSingleton(_clerk),
        new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = defaults } });

    private sealed class Clerk
    {
        public int Attempts { get; set; }

        public int Payments { get; set; }

        /// <summary>Returns what an attempt throws after its payment.</summary>
        public Func<int, Exception?> Fails { get; set; } = _ => null;
    }

    [Agent("desk")]
    private sealed class Desk(IChatClient model, ScriptedModel script, Clerk clerk)
    {
        [Capability("serve")]
        public async Task<string> ServeAsync(string text)
        {
            if (++clerk.Attempts == 1 && text == "outage") throw new IOException("The model is down.");

            // A refused try leaves no answer in the script.
            script.CallTool("pay");
            AITool[] tools = [AIFunctionFactory.Create(Pay, "pay")];
            var answer = text == "own loop"
                ? (await model.AsBuilder().UseFunctionInvocation().Build().GetResponseAsync(text, new ChatOptions { Tools = tools })).Text
                : (await model.AsAIAgent(tools: tools).RunAsync(text)).Text;
            return clerk.Fails(clerk.Attempts) is { } failure ? throw failure : answer;
        }

        [MessageHandler("read")]
        public Task<string> ReadAsync(string text) => ServeAsync(text);

        private int Pay()
        {
            script.Reply("Paid.");
            return ++clerk.Payments;
        }
    }
}
