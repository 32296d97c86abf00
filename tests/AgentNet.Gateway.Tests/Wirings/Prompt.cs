using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>A request that the model has received.</summary>
internal sealed partial class Prompt(List<ChatMessage> messages, ChatOptions? options)
{
    private readonly int _newest = messages.FindLastIndex(one => one.Role == ChatRole.User && Wish().IsMatch(one.Text));

    public string Agent { get; } = Name().Match($"{options?.Instructions}").Groups[1].Value;

    public ActivityTraceId? Trace { get; } = Activity.Current?.TraceId;

    /// <summary>The last message of the customer, such as "Please look, pay for order 17."</summary>
    public string Request => NewestWish.Value;

    public int Order => int.Parse(NewestWish.Groups[2].Value, CultureInfo.InvariantCulture);

    /// <summary>The tools that the <see cref="Request"/> names.</summary>
    public string[] Wanted => NewestWish.Groups[1].Value.Split(", ", StringSplitOptions.RemoveEmptyEntries);

    public IEnumerable<FunctionResultContent> Results => ContentsFrom(0).OfType<FunctionResultContent>();

    private Match NewestWish => Wish().Matches(messages[_newest].Text)[^1];

    public AIFunctionDeclaration? FindTool(string prefix) => options?.Tools?.OfType<AIFunctionDeclaration>()
        .FirstOrDefault(tool => tool.Name.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Whether this agent has called a tool since the <see cref="Request"/>.</summary>
    public bool HasCalled(string tool) => ContentsFrom(_newest).OfType<FunctionCallContent>()
        .Any(call => call.Name == tool && $"{call.Arguments!["caller"]}" == Agent);

    /// <summary>Whether a message or a result contains a text.</summary>
    public bool Contains(string text) => messages.Select(message => message.Text)
        .Concat(Results.Select(result => $"{result.Result}")).Any(one => one.Contains(text, StringComparison.Ordinal));

    public override string ToString() => string.Join(" | ", messages.Select(
        message => $"{message.Role}: {string.Join(' ', message.Contents.Select(Describe))}".ReplaceLineEndings(" ")));

    private static string Describe(AIContent content) => content switch
    {
        FunctionCallContent call => $"{call.Name}()",
        FunctionResultContent result => $"{result.Result}",
        _ => $"{content}",
    };

    private IEnumerable<AIContent> ContentsFrom(int index) => messages.Skip(index).SelectMany(one => one.Contents);

    [GeneratedRegex(@"Please (?:help|([a-z_, ]+)) for order (\d+)\.")]
    private static partial Regex Wish();

    [GeneratedRegex(@"You are the (\w+)\.")]
    private static partial Regex Name();
}
