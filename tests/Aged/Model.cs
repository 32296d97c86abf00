using Microsoft.Extensions.AI;

namespace Aged;

/// <summary>Calls the tool that a message names, "lookup" or "refund", and answers all else with 800 characters.</summary>
internal static class Model
{
    public static TestModel Create() => new(Respond) { UsagePerAnswer = new() { InputTokenCount = 1500, OutputTokenCount = 200 } };

    public static string Words(int length) => new(Random.Shared.GetItems<char>("  eettaaooiinnsshrlumw", length));

    private static AIContent Respond(List<ChatMessage> messages, ChatOptions? options) => messages[^1].Text is "lookup" or "refund"
        ? new FunctionCallContent($"{Guid.NewGuid():n}", messages[^1].Text, new Dictionary<string, object?>())
        : new TextContent(Words(800));
}
