using System.Text.Json;

namespace AgentNet;

/// <summary>A question that an agent asks users.</summary>
/// <param name="Choices">The allowed answers; null if any answer is allowed.</param>
/// <param name="AgentId">The agent that asks; null if the question does not come from an agent.</param>
/// <param name="TaskId">The task that the agent is working on.</param>
/// <param name="AnswerUntil">The time at which the question is withdrawn.</param>
public sealed record RemoteQuestion(
    string Id, string Text, IReadOnlyList<string>? Choices, string? AgentId, string? TaskId, DateTimeOffset AskedAt, DateTimeOffset? AnswerUntil)
{
    /// <summary>The position in the inbox, which is higher for later questions. The next page begins after the last number of this one.</summary>
    public long Number { get; init; }

    /// <summary>The users who can answer: "person", or a role such as "role:staff". If this is null, only clients with keys can.</summary>
    public string? Addressee { get; init; }

    /// <summary>The user to whom the asking task belongs.</summary>
    public string? Person { get; init; }

    /// <summary>Whether the answers are "yes" and "no".</summary>
    public bool IsApproval { get; init; }

    /// <summary>The "arguments" that an approval may change, and their "schema". If this is null, an edit is refused.</summary>
    public JsonElement? Edit { get; init; }

    /// <summary>The address at which the user connects an account, which answers the question. The text has it too.</summary>
    public Uri? Link { get; init; }

    /// <summary>The JSON Schema that the answer must fit. If this is null, the answer is a text.</summary>
    public JsonElement? Schema { get; init; }
}
