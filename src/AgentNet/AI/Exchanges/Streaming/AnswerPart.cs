using System.Text.Json.Serialization;
using AgentNet.Agents;
using AgentNet.AI.Requests;
using AgentNet.Messages;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>
/// A piece of the message that an agent is writing. One without text says that more entries are stored. A reader gets the same text twice, in pieces
/// that overlap: from <see cref="LiveAnswers"/>, and as parts of the task's result.
/// </summary>
/// <param name="Writer">Grows with each attempt that writes the answer.</param>
/// <param name="Index">The entry of the transcript that the message will become.</param>
/// <param name="ReasoningOffset">The number of characters of reasoning that came before it in this message.</param>
/// <param name="TextOffset">The same for the text.</param>
internal sealed record AnswerPart(long Writer, int Index, int ReasoningOffset = 0, int TextOffset = 0, string Reasoning = "", string Text = "")
{
    public const string ContentType = "application/vnd.agentnet.answer+json";

    /// <summary>The member of a team that writes. A stored part has it in its payload, since earlier versions refuse unknown fields in the JSON.</summary>
    [JsonIgnore]
    public string Member { get; init; } = "";

    public static AnswerPart Read(ReadOnlySpan<byte> json, Payload payload) =>
        JsonSerializer.Deserialize<AnswerPart>(json, AgentJson.Options)! with { Member = payload.Member };

    public static long WriterOf(Token attempt) => (attempt.Epoch << 40) + attempt.Number;

    public static AnswerPart Of(AnswerPiece piece) =>
        new(piece.Writer, piece.Index, piece.ReasoningOffset, piece.TextOffset, piece.Reasoning, piece.Text) { Member = piece.Member };

    public AnswerPiece ToPiece(long taskNumber) => new()
    {
        TaskNumber = taskNumber, Writer = Writer, Index = Index, ReasoningOffset = ReasoningOffset, TextOffset = TextOffset, Reasoning = Reasoning, Text = Text,
        Member = Member,
    };

    /// <summary>Returns both parts as one, or null if the other one does not continue this one.</summary>
    public AnswerPart? TryJoin(AnswerPart next) =>
        (next.Writer, next.Index, next.ReasoningOffset, next.TextOffset) == (Writer, Index, ReasoningOffset + Reasoning.Length, TextOffset + Text.Length)
            ? this with { Reasoning = Reasoning + next.Reasoning, Text = Text + next.Text, Member = next.Member }
            : null;
}
