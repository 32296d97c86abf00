using System.Buffers.Text;
using AgentNet.AI.Exchanges;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Runs;

/// <summary>Gives a caller the questions for its user as approval requests of the framework, and reads the responses.</summary>
internal static class CallerApprovals
{
    private const string Prefix = "agentnet-";
    private const string QuestionProperty = "agentnet.question";

    public static bool IsOwn(AIContent content) =>
        ((content as ToolApprovalRequestContent)?.RequestId ?? (content as ToolApprovalResponseContent)?.RequestId)
        ?.StartsWith(Prefix, StringComparison.Ordinal) == true;

    /// <summary>A caller without a person sees all questions, but must never answer those for the staff.</summary>
    public static bool IsForCaller(OpenQuestion question) => question.IsApproval && question.Addressee == Addressee.Person;

    public static List<AIContent> ToRequests(ExchangeUpdate.Paused paused, RunPosition position) =>
    [
        .. from open in paused.Questions
           where IsForCaller(open.Question)
           let id = Prefix + Base64Url.EncodeToString((position with { Question = open.Question.Id }).ToBytes())
           select new ToolApprovalRequestContent(id, CallOf(open.Question, open.CallId, paused.Unapproved))
           {
               AdditionalProperties = new() { [QuestionProperty] = open.Question.Text },
           },
    ];

    /// <summary>Returns the responses among new messages. A text beside one is its reason.</summary>
    public static List<(RunPosition Position, ApprovalAnswer Answer)> FindAnswers(IEnumerable<ChatMessage> messages) =>
    [
        .. from message in messages
           from response in message.Contents.OfType<ToolApprovalResponseContent>()
           where IsOwn(response)
           select (PositionOf(response), new ApprovalAnswer(response.Approved) { Reason = response.Reason ?? message.Text }),
    ];

    private static RunPosition PositionOf(ToolApprovalResponseContent response) => response.RequestId[Prefix.Length..] is var text
        && Base64Url.IsValid(text) && RunPosition.TryRead(Base64Url.DecodeFromChars(text)) is { Question: not null } position
            ? position
            : throw new AgentNetException("invalid-request", "The id of an approval response is damaged. Send the RequestId of its request unchanged.");

    /// <summary>The user must never be shown another call than the one that they approve, so an unknown one is described by its question.</summary>
    private static FunctionCallContent CallOf(OpenQuestion question, string? callId, IReadOnlyList<FunctionCallContent> unapproved) =>
        unapproved.Where(call => call.CallId == callId).ToList() is [var known]
            ? new FunctionCallContent(known.CallId, known.Name, known.Arguments)
            : new FunctionCallContent(question.Id, "confirm", new Dictionary<string, object?> { ["question"] = question.Text });
}
