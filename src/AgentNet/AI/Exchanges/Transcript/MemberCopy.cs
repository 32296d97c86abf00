using AgentNet.AI.Exchanges.Files;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>
/// Compares the calls of a keyed member with their copies in the transcript of its team. The team has given each call another id, but has kept the id
/// of its message, and its position there.
/// </summary>
internal sealed class MemberCopy(List<TranscriptEntry> ofTeam, List<TranscriptEntry> ofMember)
{
    /// <summary>The additional property of a copy that has the stored id of the member's task.</summary>
    public const string TaskProperty = "agentnet.task";

    private readonly string _taskId = ofMember[0].TaskId!;
    private readonly ExchangeCalls _made = ExchangeCalls.Of(ofMember);
    private readonly ILookup<string?, ExchangeCall> _copies = ExchangeCalls.Of(ofTeam).All.Where(call => call.Entry is not null)
        .ToLookup(call => Original(ofTeam[call.Entry!.Value].Messages[0].MessageId));

    private IEnumerable<IGrouping<string, ExchangeCall>> Messages =>
        _made.All.Where(call => call.Entry is not null).GroupBy(call => ExchangeServices.MessageIdOf(_taskId, call.Entry!.Value));

    /// <summary>Returns a call for a later answer of the team, with the task in which a keyed member has made it, if one has.</summary>
    public static FunctionCallContent WithTask(ExchangeCall call, List<TranscriptEntry> ofTeam)
    {
        var content = call.Content;
        if (call.Entry is not { } index || ofTeam[index].Messages[0] is not { AuthorName: not null, MessageId: var messageId }) return content;

        var isLocal = AnswerId.IsOf(Tenant.Current.LeaveId(ofTeam[0].TaskId!), messageId);
        if (isLocal || Original(messageId) is not { } id || id.LastIndexOf('-') is not (> 0 and var end)) return content;

        return new(content.CallId, content.Name, content.Arguments) { AdditionalProperties = new() { [TaskProperty] = id[..end] } };
    }

    /// <summary>Returns the copy of a call that was undone, unless all copies say so.</summary>
    public ExchangeCall? FindUnnotedUndo() => (
        from message in Messages
        from pair in message.Zip(_copies[message.Key], (made, copy) => (Made: made, Copy: copy))
        where pair.Made.IsUndone && !pair.Copy.IsUndone
        select pair.Copy).FirstOrDefault();

    /// <summary>Returns the entries that would bring the copies up to date.</summary>
    public IEnumerable<TranscriptEntry> FindMissing()
    {
        // If the team shows no message of the member, a middleware may have hidden them. Only notes have its calls then.
        var name = ofTeam.Skip(1).SelectMany(entry => entry.Messages).FirstOrDefault(message => AnswerId.IsOf(_taskId, message.MessageId))?.AuthorName;
        foreach (var message in Messages)
        {
            var copies = _copies[message.Key].ToList();
            if (copies.Count == 0)
            {
                copies = [.. message.Select(made => CopyOf(made, message.Key))];
                if (name is not null)
                    yield return new([new(ChatRole.Assistant, [.. copies.Select(copy => copy.Content)]) { MessageId = message.Key, AuthorName = name }]);
                else
                    foreach (var copy in copies) yield return new([]) { Call = new(copy.Key) { Content = copy.Content } };
            }

            foreach (var (made, copy) in message.Zip(copies))
                foreach (var entry in FindChanges(made, copy, isShown: name is not null)) yield return entry;
        }
    }

    private static string? Original(string? messageId) => messageId?.Replace(ExchangeServices.RepeatedMessage, "", StringComparison.Ordinal);

    private static ExchangeCall CopyOf(ExchangeCall made, string messageId)
    {
        var content = ExchangeCall.WithIdIn(messageId, made.Proposed);
        return new ExchangeCall(ExchangeCall.KeyOf(messageId, content.CallId), content);
    }

    private IEnumerable<TranscriptEntry> FindChanges(ExchangeCall made, ExchangeCall copy, bool isShown)
    {
        var note = new CallNote(copy.Key);
        if (made.Edited is { } edited && copy.Edited is null)
            yield return new([]) { Call = note with { Edits = JsonSerializer.SerializeToElement(edited.Arguments, ChatInput.Json) } };
        if (copy.Result is null && _made.IsRunning(made)) yield return new([]) { Call = note with { AwaitsApproval = made.AwaitsApproval } };
        if (copy.Result is null && made.Result?.Contents is [FunctionResultContent returned, ..])
        {
            var result = new ChatMessage(ChatRole.Tool, [new FunctionResultContent(copy.Content.CallId, ToolResult.WithoutFiles(returned.Result))])
            {
                MessageId = copy.Key,
            };
            yield return isShown ? new([result]) : new([]) { Call = note with { Result = result } };
        }

        if (made.IsUndone && !copy.IsUndone) yield return new([]) { Call = note with { IsUndone = true } };
    }
}
