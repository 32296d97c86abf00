using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;
using AgentNet.Messages;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.AI;

namespace AgentNet.Dashboard.People;

/// <summary>A line of a transcript: a message, a call of a tool, or a failure.</summary>
/// <param name="Kind">Its class in the style sheet.</param>
/// <param name="Member">The member of a team that has written it.</param>
internal sealed record TurnLine(string Kind, string Text, string? Member = null)
{
    public const string Asked = "asked", Said = "said", Remark = "quiet", Failure = "failure";

    private const int MaxErrorLength = 300;

    public MarkupString Markdown { get; } = Kind == Said ? SafeMarkdown.Render(Text) : default;

    public static IEnumerable<TurnLine> AllOf(Exchange exchange)
    {
        var calls = exchange.Calls.All.ToLookup(call => call.Entry is { } entry ? ExchangeServices.MessageIdOf(exchange.TaskId, entry) : null);
        var hasEnded = exchange.State is not (ExchangeState.Running or ExchangeState.Paused);
        foreach (var message in exchange.Input.Concat(exchange.Answer))
        {
            var isAnswer = message.Role == ChatRole.Assistant;
            var kind = isAnswer ? Said : message.Role == ChatRole.User && !exchange.IsBegunByCode ? Asked : Remark;
            var member = isAnswer ? message.AuthorName : null;
            if (!string.IsNullOrWhiteSpace(message.Text)) yield return new TurnLine(kind, message.Text, member);
            foreach (var file in message.Contents.Select(NameOfFile).OfType<string>()) yield return new TurnLine(kind, $"[file {file}]", member);
            foreach (var call in calls[message.MessageId ?? ""]) yield return Of(call, member, hasEnded);
        }

        // The calls of an agent inside a tool have no message.
        foreach (var call in calls[null]) yield return Of(call, member: null, hasEnded);
    }

    private static string? NameOfFile(AIContent content) => content switch
    {
        HostedFileContent file => file.Name ?? file.MediaType ?? "",
        UriContent link => link.MediaType,
        _ => null,
    };

    private static TurnLine Of(ExchangeCall call, string? member, bool hasEnded)
    {
        var name = call.Content.Name;
        if (Handoffs.Is(name)) return new TurnLine(Remark, "hands off to another member", member);
        if (call.State == ToolCallState.Failed)
        {
            var error = Texts.Shorten($"{(call.Result!.Contents[0] as FunctionResultContent)?.Result}", MaxErrorLength);
            var details = error.Replace(StepReader.FunctionFailed, "", StringComparison.Ordinal).Trim();
            return new TurnLine(Failure, $"The tool {name} failed. {details}", member);
        }

        var state = call.State != ToolCallState.Pending ? Format.Word(call.State)
            : hasEnded ? Format.Word(ToolCallState.Interrupted)
            : call.AwaitsApproval == true ? "waiting for approval"
            : "no result yet";
        return new TurnLine(Remark, $"calls {name}: {state}", member);
    }
}
