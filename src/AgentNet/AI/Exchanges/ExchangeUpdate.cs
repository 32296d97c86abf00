using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>
/// What a reader of an answer learns next. An answer consists of steps, one for each answer of the model: <see cref="StepStarted"/>, reasoning and
/// text in pieces, files, calls, and <see cref="StepFinished"/>. The results of the calls follow before the next step of the same member.
/// </summary>
internal abstract record ExchangeUpdate
{
    /// <param name="MessageId">The id of the step's message in the transcript.</param>
    /// <param name="Member">The member of a team that speaks; null for the agent itself.</param>
    public sealed record StepStarted(string MessageId, string? Member = null) : ExchangeUpdate;

    public sealed record ReasoningAdded(string Text) : ExchangeUpdate;

    public sealed record TextAdded(string Text) : ExchangeUpdate;

    public sealed record FileAdded(HostedFileContent File) : ExchangeUpdate;

    /// <summary>All that a step cites, after its text.</summary>
    public sealed record SourcesAdded(IReadOnlyList<CitationAnnotation> Citations) : ExchangeUpdate;

    public sealed record ToolCalled(FunctionCallContent Call) : ExchangeUpdate;

    /// <summary>A person has approved an earlier call with other arguments.</summary>
    public sealed record ToolEdited(FunctionCallContent Call) : ExchangeUpdate;

    public sealed record StepFinished : ExchangeUpdate
    {
        /// <summary>The contents that no other update has, such as links. Null if there are none.</summary>
        public IReadOnlyList<AIContent>? Others { get; init; }
    }

    /// <summary>The text and reasoning of the unfinished step no longer count. It may start again, with the same id.</summary>
    public sealed record StepRetracted : ExchangeUpdate;

    public sealed record ToolReturned(FunctionResultContent Result) : ExchangeUpdate;

    /// <param name="MessageId">The step that has the call.</param>
    public sealed record ToolUndone(string MessageId, string CallId) : ExchangeUpdate;

    /// <summary>A later message of the person has joined this exchange, between two steps.</summary>
    public sealed record Steered(ChatMessage Message) : ExchangeUpdate;

    /// <summary>The answer has begun or ceased to wait for a model that is down or at its limit.</summary>
    public sealed record Delayed(bool IsDelayed) : ExchangeUpdate;

    /// <summary>The answer waits for people, a time or a signal, perhaps for days. More updates follow when it continues.</summary>
    /// <param name="Call">The call that waits, if any.</param>
    /// <param name="Questions">The open questions that the reader may answer, each with the call that waits for it. Those for others are left out.</param>
    public sealed record Paused(FunctionCallContent? Call, IReadOnlyList<(OpenQuestion Question, string? CallId)> Questions) : ExchangeUpdate
    {
        /// <summary>Whether it waits for an operator, since its task or a sub-task is held.</summary>
        public bool IsHeld { get; init; }

        /// <summary>The calls that wait for an approval.</summary>
        public IReadOnlyList<FunctionCallContent> Unapproved { get; init; } = [];
    }

    /// <summary>The last update.</summary>
    /// <param name="Problem">Why the exchange has failed, in words for the person. It contains no text of an exception.</param>
    /// <param name="IsJoined">Whether the message has steered an earlier exchange. It has no steps then, and the same answer.</param>
    /// <param name="Answer">The whole text of a completed exchange.</param>
    public sealed record Ended(ExchangeState State, Problem? Problem, UsageDetails Usage, bool IsJoined, string Answer) : ExchangeUpdate
    {
        /// <inheritdoc cref="Exchange.IsCutOff"/>
        public bool IsCutOff { get; init; }

        /// <inheritdoc cref="ExchangeCalls.HasEffects"/>
        public bool HasEffects { get; init; }

        public RunOutcome? Outcome { get; init; }
    }
}
