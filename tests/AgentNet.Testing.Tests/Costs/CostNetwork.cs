using AgentNet.ReadyAgents;
using AgentNet.Tasks.Costs;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Costs;

/// <summary>A test network with each kind of agent that can use a model.</summary>
internal static class CostNetwork
{
    public static readonly string[] Prices = ["Models:default:InputPrice=3", "Models:default:OutputPrice=15"];

    /// <param name="settings">Each as NAME=VALUE.</param>
    public static Task<TestNetwork> StartAsync(IChatClient model, string[] settings, Action<AgentNetBuilder>? configure = null) => TestNetwork.StartAsync(
        net =>
        {
            net.Services.AddSingleton(model);
            configure?.Invoke(net);
            net.AddAgent<Asker>().AddReadyAgents().AddConfiguredAgents();
        },
        new TestNetworkOptions
        {
            StartTime = new DateTimeOffset(2026, 12, 30, 12, 0, 0, TimeSpan.Zero),
            Settings = settings.Append("Agents:faq:Instructions=Answer.").Append("AgentNet:Tasks:MaxRetries=0")
                .Select(setting => setting.Split('=', 2)).ToDictionary(setting => setting[0], string? (setting) => setting[1]),
        });

    public static async Task<CostReport> ReadCostsAsync(this TestNetwork network, string by = "model")
    {
        await network.AdvanceAsync(TimeSpan.Zero);
        return await network.Services.GetRequiredService<CostStore>().ReadAsync(new CostQuery(by, new DateOnly(2026, 1, 1), new DateOnly(2027, 12, 31)));
    }

    /// <summary>Runs a task, and returns "completed" or the code of its problem.</summary>
    public static async Task<string> RunAsync(this TestNetwork network, string capability, object input, Action<Messages.TaskRequest>? configure = null)
    {
        var task = await network.SubmitAsync<object>(capability, input, configure);
        await network.AdvanceAsync(TimeSpan.Zero);
        return await task.GetAsync() is { State: not Messages.TaskState.Completed } ended ? ended.Problem?.Code ?? $"{ended.State}" : "completed";
    }

    [Agent("asker")]
    private sealed class Asker(IChatClient model)
    {
        [Capability("ask")]
        public async Task<string> AskAsync(string text) => (await model.GetResponseAsync(text)).Text;

        [Capability("stream")]
        public async Task<string> StreamAsync(string text) => (await model.GetStreamingResponseAsync(text).ToChatResponseAsync()).Text;

        [Capability("search")]
        public async Task SearchAsync(int times)
        {
            for (var count = 0; count < times; count++) await model.GetResponseAsync("Hello", new() { Tools = [new HostedWebSearchTool()] });
        }

        [Capability("delegate")]
        public static Task<string> DelegateAsync(string text, TaskContext task) => task.CallAsync<string>("ask", text);

        /// <summary>Counts its request itself, as programs had to.</summary>
        [Capability("count")]
        public async Task<string> CountAsync(bool reserves, TaskContext task)
        {
            var step = new Messages.TaskStep { Name = "own", What = "large", Usage = new() { InputTokens = 1000 } };
            if (reserves) await task.Budget.ReserveAsync(step);
            var answer = await model.GetResponseAsync("Hello");
            await task.Budget.RecordAsync(new(step) { Usage = new() { InputTokens = 1000, OutputTokens = 100, Cost = 0.0045 } });
            return answer.Text;
        }

        [Capability("wait")]
        public async Task<string> WaitAsync(string text, TaskContext task)
        {
            await foreach (var update in model.GetStreamingResponseAsync(text)) await task.AskPersonAsync(update.Text);
            return "";
        }
    }
}
