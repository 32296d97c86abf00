using System.Collections.Concurrent;
using AgentNet.AI.Evaluation.Replays;
using AgentNet.Messages;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Replays;

/// <summary>A network whose agent "support" has a function and a tool of the network, and notes each time that one runs.</summary>
internal sealed class Shop : IAsyncDisposable
{
    public ConcurrentQueue<string> Effects { get; } = [];

    public ShopModel Large { get; } = new(question => [("refund", new { order = question, amount = 5 }), ("mail", new { input = question })]);

    public string Instructions { get; set; } = "Help.";

    public List<AITool> MoreTools { get; } = [];

    public List<AIContextProvider> Providers { get; } = [];

    public TestNetwork Network { get; private set; } = null!;

    public ReplayClient Replays => Network.Services.GetRequiredService<ReplayClient>();

    public static async Task<Shop> StartAsync(IChatClient? small = null, Action<AgentNetBuilder>? configure = null)
    {
        var shop = new Shop();
        var options = new TestNetworkOptions
        {
            Settings =
            {
                ["Models:default:InputPrice"] = "10",
                ["Models:default:OutputPrice"] = "10",
                ["Models:small:InputPrice"] = "1",
                ["Models:small:OutputPrice"] = "1",
            },
        };
        shop.Network = await TestNetwork.StartAsync(
            net =>
            {
                net.Services.AddSingleton<IChatClient>(shop.Large).AddKeyedSingleton("small", small ?? shop.Large);
                net.AddAgent("mailer", "mail", (string text) => shop.Do("mailed"));
                net.AddAgent("support", shop.CreateAgent, "", "mail");
                configure?.Invoke(net);
            },
            options);
        return shop;
    }

    public async Task AskAsync(string id, string conversation = "") =>
        await (await Network.SubmitAsync<string>("support", id, task => (task.Id, task.Agent) = (id, conversation))).ResultAsync();

    public async Task<ReplayReport> ReplayAsync(ReplayPlan? plan = null, Budget? budget = null)
    {
        var id = await Replays.StartAsync(plan ?? new ReplayPlan("support"), TimeSpan.FromDays(1), 1000, budget ?? new Budget { Cost = 100 }, "", default);
        await Network.AdvanceAsync(TimeSpan.FromMinutes(5));
        return await Replays.GetAsync(id, _ => true, default);
    }

    public ValueTask DisposeAsync() => Network.DisposeAsync();

    private ChatClientAgent CreateAgent(IServiceProvider services) => services.GetRequiredService<IChatClient>().AsAIAgent(new ChatClientAgentOptions
    {
        ChatOptions = new ChatOptions
        {
            Instructions = Instructions, Tools = [AIFunctionFactory.Create((string order, int amount) => Do("refunded"), "refund"), .. MoreTools],
        },
        AIContextProviders = Providers,
    });

    private string Do(string effect)
    {
        Effects.Enqueue(effect);
        return $"{effect} {Effects.Count}";
    }
}
