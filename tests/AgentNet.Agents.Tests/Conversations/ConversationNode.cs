using System.Runtime.CompilerServices;
using AgentNet.AI.Exchanges;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static AgentNet.AI.Exchanges.ExchangeUpdate;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>A node with a support agent in three kinds, which differ in what a new message does: "support", "replacing" and "steered".</summary>
public sealed class ConversationNode : NodeFixture
{
    internal int Refunds;

    internal StagedModel Model { get; } = new();

    /// <summary>The function "wait" returns when this is completed.</summary>
    internal TaskCompletionSource Gate { get; set; } = new();

    /// <summary>Completed when a function begins to wait for the gate.</summary>
    internal TaskCompletionSource<TaskContext> Called { get; set; } = new();

    /// <summary>The first word of the question of the function "lend".</summary>
    internal string Verb { get; set; } = "Borrow";

    internal TaskClient Tasks => Services.GetRequiredService<TaskClient>();

    internal InboxClient Inbox => Services.GetRequiredService<InboxClient>();

    internal TranscriptClient Transcripts => Services.GetRequiredService<TranscriptClient>();

    internal ExchangeClient Exchanges => Services.GetRequiredService<ExchangeClient>();

    internal static DataContent Picture(int size = 100) => new(Enumerable.Repeat((byte)7, size).ToArray(), "image/png") { Name = "photo.png" };

    internal static string Describe(ExchangeUpdate update) => update switch
    {
        TextAdded added => added.Text,
        ReasoningAdded added => $"thinks {added.Text}",
        ToolCalled called => $"call {called.Call.Name}",
        ToolReturned returned => $"result {returned.Result.Result}",
        FileAdded added => $"file {added.File.Name}",
        Paused paused => $"paused at {paused.Call?.Name} with {paused.Questions.Count} questions",
        Ended ended => $"{ended.State} {ended.Problem?.Message}".TrimEnd(),
        _ => update.GetType().Name,
    };

    protected override IHost Build()
    {
        var builder = TestHost.CreateBuilder(DataFolder);
        builder.Configuration["AgentNet:Tasks:RetryDelay"] = "00:00:00.05";
        builder.UseProfile();
        builder.AddAgentNet(net => net
            .AddAgent("support", Create, options =>
            {
                options.Tools = ["ship", "crash", "escalate"];
                options.MaxFileSize = 100_000;
            })
            .AddAgent("replacing", Create, options => options.OnNewMessage = NewMessageBehavior.Replace)
            .AddAgent("steered", Create, options => options.OnNewMessage = NewMessageBehavior.Steer)
            .AddAgent("shipper", "ship", async (string order, TaskContext context) =>
                $"{order} {await context.WaitForAsync<string>("shipped", order, TimeSpan.FromDays(1))}")
            .AddAgent("escalator", "escalate", async (string what, TaskContext context) => await context.ApproveAsync(what) ? "granted" : "denied")
            .AddAgent("crasher", "crash", string (string text) => throw new InvalidOperationException("Password=swordfish"))
            .AddAgent("front", _ => AgentWorkflowBuilder.BuildSequential(Keyed("support")).AsAIAgent("front", "front"))
            .AddAgent("team", _ => AgentWorkflowBuilder.BuildSequential(Model.AsAIAgent(name: "writer")).AsAIAgent("team", "team"))
            .AddAgent("lagging", _ => AgentWorkflowBuilder.BuildConcurrent([Keyed("support"), Keyed("steered")]).AsAIAgent("lagging", "lagging")
                .AsBuilder().Use(runFunc: null, LagAsync).Build())
            .AddAgent("echo", "echo", (string text) => text)
            .AddAgent("sorter", "sort", async (string text, TaskContext context) => (await context.CallAsync<Triage>("support", text)).Urgency));
        return builder.Build();
    }

    internal AIAgent Keyed(string name) => Services.GetRequiredKeyedService<AIAgent>(name);

    /// <summary>Sends a message to a conversation such as "support@alice", and returns the id of its task.</summary>
    internal async Task<string> SendAsync(string conversation, string text, params AIContent[] files)
    {
        var (agent, thread) = (conversation.Split('@')[0], conversation.Split('@')[1]);
        var request = await Exchanges.CreateRequestAsync(agent, thread, [new ChatMessage(ChatRole.User, [new TextContent(text), .. files])], null, default);
        return (await Exchanges.SendAsync(request, default)).Id;
    }

    internal async Task<TaskEnded> SayAsync(string conversation, string text, params AIContent[] files) =>
        await Tasks.WaitAsync(await SendAsync(conversation, text, files));

    /// <summary>Reads an answer from its beginning, up to an update.</summary>
    internal async Task<List<string>> ReadAsync(string taskId, string until = "the end")
    {
        using var time = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        List<string> updates = [];
        await foreach (var update in Exchanges.FollowAsync(taskId, time.Token))
        {
            updates.Add(Describe(update));
            if (updates[^1].StartsWith(until, StringComparison.Ordinal)) break;
        }

        return updates;
    }

    /// <summary>A middleware that passes the first call on later than a team takes to fall asleep.</summary>
    private static async IAsyncEnumerable<AgentResponseUpdate> LagAsync(
        IEnumerable<ChatMessage> messages, AgentSession? session, AgentRunOptions? options, AIAgent team, [EnumeratorCancellation] CancellationToken stop)
    {
        var calls = 0;
        await foreach (var update in team.RunStreamingAsync(messages, session, options, stop))
        {
            if (update.Contents is [FunctionCallContent] && ++calls == 1) await Task.Delay(800, stop);
            yield return update;
        }
    }

    private AIAgent Create(IServiceProvider services) => Model.AsAIAgent(tools:
    [
        AIFunctionFactory.Create(Refund, "refund"),
        new ApprovalRequiredAIFunction(AIFunctionFactory.Create(Refund, "large-refund")),
        AIFunctionFactory.Create(Refund, "staff-refund").ApprovedBy(Addressee.Role("staff")),
        AIFunctionFactory.Create((TaskContext context) => context.Person, "own-address").ApprovedBy(Addressee.Person),
        AIFunctionFactory.Create((string input, TaskContext context) => $"{input} of {context.Person}", "order"),
        AIFunctionFactory.Create((string input) => input, "quote").ApprovedBy(Addressee.Person),
        AIFunctionFactory.Create((string input, int days = 3) => input, "lend").ApprovedBy(Addressee.Person, $"{Verb} the {{input}} for {{days}} days?"),
        AIFunctionFactory.Create((int input) => input, "renew").ApprovedBy(Addressee.Person),
        AIFunctionFactory.Create(string () => throw new PermanentTaskException("sold-out", "It is sold out."), "buy"),
        AIFunctionFactory.Create(() => "booked", "book").WithUndo((string _) => Task.CompletedTask),
        AIFunctionFactory.Create(WaitAsync, "wait"),
        AIFunctionFactory.Create(WaitAsync, "approved-wait").ApprovedBy(Addressee.Person),
        AIFunctionFactory.Create(() => new DataContent("%PDF"u8.ToArray(), "application/pdf") { Name = "label.pdf" }, "label"),
        AIFunctionFactory.Create(async (IServiceProvider own) => $"{(await own.GetRequiredService<TaskContext>().GetFilesAsync()).Single().Name} filed", "file"),
    ]);

    private async Task<string> WaitAsync()
    {
        Called.TrySetResult(TaskContext.Current!);
        await Gate.Task;
        return "waited";
    }

    private string Refund() => $"refund {Interlocked.Increment(ref Refunds)}";
}

internal sealed record Triage(int Urgency);
