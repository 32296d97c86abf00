using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Tests.Checks;

/// <summary>A program with durable methods and agents, in its first build or with one change.</summary>
internal sealed class Shop(string change = "") : IChatClient
{
    private static readonly TimeSpan Days = TimeSpan.FromDays(3);

    /// <summary>The steps, functions and requests to the model that have run, and the code after the last wait.</summary>
    public ConcurrentQueue<string> Effects { get; } = [];

    /// <summary>What "order" does outside of steps, before it sleeps.</summary>
    public Func<TaskContext, Task> OutsideOfSteps { get; init; } = _ => Task.CompletedTask;

    public void AddTo(AgentNetBuilder net)
    {
        net.AddAgent("bank", "charge", (Charge charge) => Do($"charge {charge.Cents}"));
        if (change != "no orders") net.AddAgent("orders", "order", OrderAsync);
        if (change == "number as input") net.AddAgent("mailer", "mail", (int customer) => Do("mail"));
        else net.AddAgent("mailer", "mail", (string customer) => Do("mail"));
        net.AddAgent("packer", "pack", PackAsync);
        net.AddAgent("shipper", "ship", ShipAsync);
        net.AddAgent("courier", "deliver", DeliverAsync);
        if (change != "no clerk") net.AddAgent("clerk", _ => CreateBuyer());
        net.AddAgent("desk", _ => CreateTeam());
        if (change == "rule without a tool") net.AddCallRule("refund", (PendingCall _) => CallVerdict.Allow);
    }

    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    /// <summary>Answers "order" with a handoff, a reservation and a purchase, and any other message with a text.</summary>
    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await Task.Yield();
        Do("model");
        var (all, id) = (messages.ToList(), Guid.NewGuid().ToString("n"));
        var results = all.SelectMany(message => message.Contents).OfType<FunctionResultContent>().Select(result => $"{result.Result}").ToList();
        var tool = !all.Exists(message => message.Text == "order") || results.Contains("buy") ? null
            : options?.Tools?.Any(offered => offered.Name == "reserve") != true ? "handoff_to_1"
            : results.Contains("reserve") ? "buy" : "reserve";
        AIContent said = tool is null ? new TextContent("Done.") : new FunctionCallContent(id, tool, new Dictionary<string, object?>());
        yield return new ChatResponseUpdate(ChatRole.Assistant, [said]) { MessageId = id };
    }

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }

    private string Do(string effect)
    {
        Effects.Enqueue(effect);
        return effect;
    }

    private Task DoAsync(string effect) => Task.FromResult(Do(effect));

    private async Task<string> OrderAsync(string order, TaskContext context)
    {
        if (change == "throws") throw new InvalidOperationException($"There is no {order}.");

        if (change == "new step") await context.Steps.OnceAsync("audit", () => DoAsync("audit"));
        if (change == "new step with a result") await context.Steps.OnceAsync("rate", () => Task.FromResult(Do("rate")));
        await context.CallAsync<string>("charge", new Charge(order, change == "other price" ? 200 : 100));
        await context.Steps.OnceAsync(change == "renamed step" ? "thank" : "confirm", () => DoAsync("confirm"));
        if (change == "other type") await context.Steps.OnceAsync("count", () => Task.FromResult(Do("count").Length));
        else await context.Steps.OnceAsync("count", () => Task.FromResult(Do("count")));
        await OutsideOfSteps(context);
        await context.DelayAsync(change == "longer delay" ? 3 * Days : Days);
        return Do("after the delay");
    }

    private async Task PackAsync(string order, TaskContext context)
    {
        await context.Steps.OnceAsync("weigh", () => DoAsync("weigh"));
        Do("after the last step");
        await Task.Delay(Timeout.InfiniteTimeSpan, context.CancellationToken);
    }

    private Task ShipAsync(string order, TaskContext context) => context.Steps.OnceAsync("ship", async () =>
    {
        Do("inside the step");
        await context.DelayAsync(Days);
    });

    private async Task DeliverAsync(string order, TaskContext context)
    {
        var fee = change == "other price" ? 3 : 2;
        await Task.WhenAll(context.CallAsync<string>("charge", new Charge(order, 1)), context.CallAsync<string>("charge", new Charge(order, fee)));
        await context.FirstAsync("arrival", () => context.ApproveAsync("Has it arrived?"), async () => await context.WaitForAsync("lost", order) is null);
        Do("after the race");
    }

    private ChatClientAgent CreateBuyer() => this.AsAIAgent(
        name: "buyer",
        instructions: change == "reworded" ? "Be kind." : "Be brief.",
        description: "Buys.",
        tools:
        [
            AIFunctionFactory.Create(() => Do("reserve"), "reserve"),
            AIFunctionFactory.Create(() => Do("buy"), change == "renamed tool" ? "purchase" : "buy").ApprovedBy(Addressee.Role("manager")),
        ]);

    private AIAgent CreateTeam()
    {
        var triage = this.AsAIAgent(name: "triage");
        var team = AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, CreateBuyer());
        if (change == "new member") team.WithHandoff(triage, this.AsAIAgent(name: "lawyer", description: "Advises."));
        return team.Build().AsAIAgent();
    }

    private sealed record Charge(string Order, int Cents);
}
