using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace BrowserTests;

/// <summary>An agent that calls a broken function, and then apologizes.</summary>
internal static class HelpDesk
{
    public static AIAgent CreateAgent() => new TestModel(Respond).AsAIAgent(
        "You answer questions about orders. Be brief.",
        "help-desk",
        tools: [AIFunctionFactory.Create(string (int order) => throw new InvalidOperationException("no such column: carrier"), "find_order")]);

    private static AIContent Respond(List<ChatMessage> messages, ChatOptions? options) => messages[^1].Role == ChatRole.User
        ? new FunctionCallContent("1", "find_order", new Dictionary<string, object?> { ["order"] = 17 })
        : new TextContent("I cannot look up your order right now.");
}
