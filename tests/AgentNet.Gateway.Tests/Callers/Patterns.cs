using System.Text.Json;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>How applications call their agents and chat clients.</summary>
internal static class Patterns
{
    private static readonly string[] Own = ["durable", "client"];
    private static readonly string[] OnlyClient = ["client"];
    private static readonly byte[] Png = [0x89, .. "PNG\r\n\u001a\n"u8, 0, 0];

    public static readonly Pattern[] All =
    [
        new("text", v => v.AskAsync("hello")),
        new("streamed text", v => v.StreamAsync("hello")),
        new("calls and results", v => v.AskAsync("look pay")),
        new("streamed calls and results", v => v.StreamAsync("look pay")),
        new("parallel calls", v => v.StreamAsync("look+pay")),
        new("roles and host", v => v.AskAsync("role")),
        new("scoped service", v => v.AskAsync("desk")),
        new("failing tool", v => v.StreamAsync("throw")),
        new("tool that ends the run", v => v.StreamAsync("leave pay")),
        new("reasoning, link and picture", v => v.StreamAsync("think link draw")),
        new("upload", v => v.StreamAsync(new ChatMessage(ChatRole.User, [new TextContent("look"), new DataContent(Png, "image/png")]))),
        new("audio", v => v.StreamAsync(new ChatMessage(ChatRole.User, [new DataContent(new byte[9], "audio/wav")]))) { KeyedError = "file-unsupported" },
        new("typed answer", async v => v.See((await v.Agent.RunAsync<Bill>("look")).Result)),
        new("usage", async v => v.See((await v.StreamAsync("look")).Usage!.OutputTokenCount)),
        new("no token at the end", async v => v.See(((await v.StreamAsync("a")).ContinuationToken, (await v.AskAsync("b")).ContinuationToken))),
        new("answer that is cut off", async v => v.See((await v.AskAsync("long")).FinishReason)) { KeyedError = "answer-cut-off" },
        new("filtered answer", async v => v.See((await v.AskAsync("rude")).FinishReason)) { KeyedError = "model-refused" },
        new("chat options", v => v.AskAsync("a", options: Chat(new() { Temperature = 0.5f, Instructions = "Be brief." }))),
        new("chat properties", v => v.AskAsync(
            "a", options: Chat(new() { AdditionalProperties = new() { ["page"] = "cart", ["day"] = DayOfWeek.Monday, ["state"] = default(JsonElement) } }))),
        new("run properties", v => v.AskAsync("options", options: new() { AdditionalProperties = new() { ["order"] = 4 } })),
        new("tool of the call site", v => v.AskAsync("extra", options: Chat(new() { Tools = [v.Tools[^1]] }))) { KeyedError = "unsupported-wiring" },
        new("tool of the page", DeclareAsync),
        new("session", TalkAsync),
        new("stored session", v => StoreAsync(v, v.Agent)),
        new("session from before the port", v => StoreAsync(v, v.Design(v, new VisitModel(v), v.Tools[..^1]))),
        new("forked session", ForkAsync) { Wirings = Own },
        new("history of the session", TrimAsync),
        new("history at the provider", RememberAsync),
        new("state bag", UseStateAsync),
        new("own list", KeepListAsync),
        new("approval", v => ApproveAsync(v, "look cancel pay", isApproved: true)),
        new("denial", v => ApproveAsync(v, "cancel", isApproved: false)) { Wirings = Own },
        new("approval beside another call", v => ApproveAsync(v, "look+cancel", isApproved: true)) { Wirings = Own },
        new("ignored approval", IgnoreAsync) { Wirings = Own },
        new("context provider", TalkAsync, (_, model, tools) =>
            model.AsAIAgent(new ChatClientAgentOptions { Name = "helper", ChatOptions = new() { Tools = tools }, AIContextProviders = [new Counter()] })),
        new("function middleware", v => v.StreamAsync("look"), (_, model, tools) => model.AsAIAgent(name: "helper", tools: tools).AsBuilder()
            .Use(async (_, call, next, stop) => $"checked {await next(call, stop)}").Build()) { NeedsCaller = true },
        new("handoff team", HandOffAsync, Handoff),

        // In the framework alone, a team's next message after an approval sometimes does not reach the model.
        new("approval in a team", v => ApproveAsync(v, "handoff_to_1 cancel", isApproved: true, thanks: false), Handoff)
        {
            Wirings = ["durable"], IsRacyAlone = true,
        },
        new("sequential team", v => v.StreamAsync("look"), (_, model, tools) => AgentWorkflowBuilder
            .BuildSequential(model.AsAIAgent("Find.", "finder", tools: tools), model.AsAIAgent("Check.", "checker")).AsAIAgent(name: "helper")),
        new("exception of the model", v => CatchAsync<HttpRequestException>(v, "look refuse")) { KeyedError = "model-refused", NeedsCaller = true },
        new("exception of a guardrail", v => CatchAsync<FormatException>(v, "a"), Guarded) { KeyedError = "agent-error", NeedsCaller = true },
        new("raw updates", ReadRawAsync) { Wirings = Own, NeedsCaller = true },
        new("leaving the loop at a call", LeaveAsync) { Wirings = Own, NeedsCaller = true },
        new("client without tools", async v => v.See(await v.Client.GetResponseAsync("hello"))) { Wirings = OnlyClient },
        new("client with a typed answer", async v => v.See((await v.Client.GetResponseAsync<Bill>("a")).Result)) { Wirings = OnlyClient },
        new("client with a list and an approval", UseClientAsync) { Wirings = OnlyClient },
    ];

    public static AIAgent Handoff(Visit visit, IChatClient model, AITool[] tools)
    {
        var (desk, billing) = (model.AsAIAgent("Sort.", "desk", "Sorts."), model.AsAIAgent("Bill.", "billing", "Bills.", tools));
        return AgentWorkflowBuilder.CreateHandoffBuilderWith(desk).WithHandoff(desk, billing).Build().AsAIAgent(name: "helper");
    }

    public static ToolApprovalRequestContent RequestIn(IEnumerable<ChatMessage> messages) =>
        messages.SelectMany(message => message.Contents).OfType<ToolApprovalRequestContent>().Last();

    private static ChatClientAgentRunOptions Chat(ChatOptions options) => new(options);

    private static AIAgent Guarded(Visit visit, IChatClient model, AITool[] tools) => model.AsAIAgent().AsBuilder()
        .Use(async (messages, session, options, next, stop) =>
        {
            await next(messages, session, options, stop);
            throw new FormatException("The answer is off topic.");
        }).Build();

    private static async Task CatchAsync<T>(Visit v, string text)
        where T : Exception
    {
        try
        {
            await v.AskAsync(text);
        }
        catch (T error)
        {
            v.See(error.Message);
        }
    }

    private static async Task TalkAsync(Visit v)
    {
        var session = await v.Agent.CreateSessionAsync();
        await v.AskAsync("look", session);
        await v.StreamAsync("again", session);
        await v.StreamAsync("again", session);
    }

    private static async Task StoreAsync(Visit v, AIAgent first)
    {
        var session = await first.CreateSessionAsync();
        await first.RunAsync("look", session);
        var stored = await first.SerializeSessionAsync(session);
        foreach (var text in (string[])["second", "third"])
        {
            await v.AskAsync(text, session = await v.Agent.DeserializeSessionAsync(stored));
            stored = await v.Agent.SerializeSessionAsync(session);
        }
    }

    private static async Task ForkAsync(Visit v)
    {
        var session = await v.Agent.CreateSessionAsync();
        await v.AskAsync("first", session);
        var fork = await v.Agent.DeserializeSessionAsync(await v.Agent.SerializeSessionAsync(session));
        await v.AskAsync("left", session);
        await v.AskAsync("right", fork);
    }

    private static async Task TrimAsync(Visit v)
    {
        var session = await v.Agent.CreateSessionAsync();
        await v.AskAsync("look", session);
        v.See(session.TryGetInMemoryChatHistory(out var history) ? string.Join(" | ", history.Select(Visit.Describe)) : "nothing");
        session.SetInMemoryChatHistory([new(ChatRole.User, "earlier"), new(ChatRole.Assistant, "A summary.")]);
        await v.AskAsync("next", session);
    }

    private static async Task RememberAsync(Visit v)
    {
        var session = await v.Agent.CreateSessionAsync();
        for (var turn = 0; turn < 3; turn++) await v.StreamAsync("remember", session);
    }

    private static async Task UseStateAsync(Visit v)
    {
        var session = await v.Agent.CreateSessionAsync();
        session.StateBag.SetValue("color", "red");
        session.StateBag.SetValue("basket", new List<string> { "apple" });
        await v.AskAsync("read write add", session);
        v.See($"{session.StateBag.GetValue<string>("size")} {string.Join(' ', session.StateBag.GetValue<List<string>>("basket")!)}");
        session.StateBag.SetValue("color", "blue");
        await v.AskAsync("read", session);
    }

    private static async Task KeepListAsync(Visit v)
    {
        List<ChatMessage> messages = [new(ChatRole.System, "Be kind."), new(ChatRole.User, "look")];
        messages.AddRange(v.See(await v.Agent.RunAsync(messages)).Messages);
        v.See(await v.Agent.RunAsync([.. messages, new(ChatRole.User, "thanks")]));
    }

    private static async Task DeclareAsync(Visit v)
    {
        var session = await v.Agent.CreateSessionAsync();
        var options = Chat(new() { Tools = [((AIFunction)v.Tools[^1]).AsDeclarationOnly()] });
        var call = (await v.AskAsync("extra", session, options)).Messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>().Single();
        await v.StreamAsync(new ChatMessage(ChatRole.Tool, [new FunctionResultContent(call.CallId, "shown")]), session, options);
    }

    private static async Task ApproveAsync(Visit v, string text, bool isApproved, bool thanks = true)
    {
        var session = await v.Agent.CreateSessionAsync();
        var request = RequestIn((await v.Agent.RunStreamingAsync(text, session).ToAgentResponseAsync()).Messages);
        v.See($"{Visit.Describe(new ChatMessage(ChatRole.Assistant, [request]))} after {string.Join(' ', v.Effects)}");

        session = await v.Agent.DeserializeSessionAsync(await v.Agent.SerializeSessionAsync(session));
        var response = new ChatMessage(ChatRole.User, [request.CreateResponse(isApproved)]);
        v.See((await v.Agent.RunStreamingAsync(response, session).ToAgentResponseAsync()).Text);
        if (thanks) await v.AskAsync("thanks", session);
    }

    private static async Task IgnoreAsync(Visit v)
    {
        var session = await v.Agent.CreateSessionAsync();
        await v.AskAsync("cancel", session);
        await v.AskAsync("never mind", session);
    }

    private static async Task HandOffAsync(Visit v)
    {
        var session = await v.Agent.CreateSessionAsync();
        await v.StreamAsync("handoff_to_1 pay", session);
        await v.AskAsync("thanks", session);
    }

    private static async Task ReadRawAsync(Visit v)
    {
        await foreach (var update in v.Agent.RunStreamingAsync("throw"))
        {
            if (update.Text.StartsWith("Well", StringComparison.Ordinal) && update.RawRepresentation is ChatResponseUpdate raw)
                v.See($"{raw.ModelId} {raw.RawRepresentation}");
            foreach (var result in update.Contents.OfType<FunctionResultContent>()) v.See(result.Exception?.Message);
        }
    }

    private static async Task LeaveAsync(Visit v)
    {
        await foreach (var update in v.Agent.RunStreamingAsync("look pay"))
            if (update.Contents.Any(content => content is FunctionResultContent)) break;
    }

    private static async Task UseClientAsync(Visit v)
    {
        var options = new ChatOptions { Tools = v.Tools };
        List<ChatMessage> messages = [new(ChatRole.System, "Be kind."), new(ChatRole.User, "look cancel")];
        await messages.AddMessagesAsync(v.Client.GetStreamingResponseAsync([.. messages], options));
        messages.Add(new ChatMessage(ChatRole.User, [RequestIn(messages).CreateResponse(approved: true)]));
        messages.AddMessages(await v.Client.GetResponseAsync(messages, options));
        messages.Add(new ChatMessage(ChatRole.User, "thanks"));
        messages.AddMessages(await v.Client.GetResponseAsync(messages, options));
        v.See(new AgentResponse(messages));
    }

    private sealed record Bill(int Total);

    /// <summary>Counts the turns in the session, and tells the model.</summary>
    private sealed class Counter : AIContextProvider
    {
        protected override ValueTask<AIContext> ProvideAIContextAsync(InvokingContext context, CancellationToken cancellationToken = default)
        {
            var turns = context.Session!.StateBag.GetValue<string>(nameof(Counter)) + "I";
            context.Session.StateBag.SetValue(nameof(Counter), turns);
            return new(new AIContext { Instructions = $"Turn {turns}." });
        }
    }
}
