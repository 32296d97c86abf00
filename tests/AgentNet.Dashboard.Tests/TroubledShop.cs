using AgentNet.Messages;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Dashboard.Tests;

/// <summary>A shop in which a tool throws, a model rejects the key, a task is held, and an approval waits.</summary>
internal static class TroubledShop
{
    private const string Apology = """
        I **cannot** look up your order right now. You can:

        * read [our help](https://example.com/help)
        * ask again later <img src=x onerror=alert(1)>
        """;

    public static (string Key, string Value)[] SettingsFor(ModelServer model) =>
    [
        ("AgentNet:Service", "shop"),
        ("AgentNet:Seal:Keys:0", Convert.ToBase64String(new byte[32])),
        ("Gateway:AllowWithoutKeys", "true"),
        ("Models:default:Endpoint", model.Url),
        ("Models:default:Name", "small"),
    ];

    public static void AddAgents(AgentNetBuilder net) => net.AddConfiguredModels().AddAgent("support", CreateTeam).AddAgent("checkout", "order", OrderAsync);

    public static async Task CauseTroubleAsync(TaskClient tasks, ModelServer model)
    {
        model.Answer(HandOff(model), ModelServer.Call("find_order", new { order = 17 }), ModelServer.Say(Apology));
        await tasks.RunAsync(Message("tool", "ada", "Where is order 17?"));

        model.Answer(HandOff(model), ModelServer.Call("refund", new { order = 18 }));
        await tasks.SubmitAsync(Message("approval", "bob", "Please refund order 18."));
        await Wait.UntilAsync(() => tasks.GetAsync("approval"), task => task.AsksPersonSince > 0);

        model.Answer(ModelServer.Refuse(401));
        await tasks.RunAsync(Message("key", "ada", "Is anybody there?"));

        await tasks.SubmitAsync(new TaskRequest { Id = "order-19", Capability = "order", Person = "eve", Input = Payload.FromObject("A teapot") });
        await Wait.UntilAsync(() => tasks.GetAsync("order-19"), task => task.IsHeld);
    }

    public static TaskRequest Message(string id, string person, string text) =>
        new() { Id = id, Capability = "support", Agent = "support@main", Person = person, Input = Payload.FromObject(text) };

    private static Func<Microsoft.AspNetCore.Http.HttpContext, Task> HandOff(ModelServer model) =>
        http => ModelServer.Call(model.LastFunctions.First(), new { })(http);

    private static AIAgent CreateTeam(IServiceProvider services)
    {
        var model = services.GetRequiredService<IChatClient>();
        var triage = model.AsAIAgent(name: "triage", instructions: "Find out what the customer needs.");
        var billing = model.AsAIAgent(name: "billing", description: "Finds and refunds orders.", tools:
        [
            AIFunctionFactory.Create(string (int order) => throw new InvalidOperationException("no such column: carrier"), "find_order"),
            AIFunctionFactory.Create((int order) => "Refunded.", "refund").ApprovedBy(Addressee.Role("staff")),
        ]);
        return AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, billing).Build().AsAIAgent();
    }

    private static async Task<string> OrderAsync(string item, TaskContext context)
    {
        await context.Steps.OnceAsync(
            "reserve", () => Task.FromResult(item), undo: _ => throw new PermanentTaskException("stock-locked", "The warehouse takes nothing back."));
        throw new PermanentTaskException("no-carrier", "No carrier delivers to this address.");
    }
}
