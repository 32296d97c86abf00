using AgentNet.People;

namespace AgentNet.Gateway.Protocols.Chats.Approvals;

/// <summary>A question as its approver sees it. The fields for the form are those of a <see cref="QuestionView"/>.</summary>
internal sealed record InboxItem(string Id, string Text, DateTimeOffset AskedAt, DateTimeOffset? AnswerUntil)
{
    /// <summary>The id of the requester.</summary>
    public string? Person { get; private init; }

    public string? PersonName { get; private init; }

    /// <summary>The name of the agent that asks, without its conversation.</summary>
    public string? Agent { get; private init; }

    public IReadOnlyList<string>? Choices { get; private init; }

    public bool IsApproval { get; private init; }

    public JsonElement? Schema { get; private init; }

    public ApprovalEdit? Edit { get; private init; }

    public Uri? Link { get; private init; }

    public static InboxItem Of(OpenQuestion question, string? personName) => new(question.Id, question.Text, question.AskedAt, question.AnswerUntil)
    {
        Person = question.Person,
        PersonName = personName,
        Agent = AgentId.PoolOf(question.AgentId ?? "") is not "" and var name ? name : null,
        Choices = question.Choices,
        IsApproval = question.IsApproval,
        Schema = question.Schema,
        Edit = question.Edit,
        Link = question.Link,
    };
}
