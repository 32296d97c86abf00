using AgentNet.AI.Exchanges;
using AgentNet.Exchanges;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Writes an answer as a chat completion. Calls of tools are left out, since a client would try to run them.</summary>
internal sealed class OpenAIEncoder(ExchangeView view, string model, DateTimeOffset created, bool includesUsage) : IAnswerEncoder
{
    public const string WaitNote = "[This answer waits for a decision or an event. You can go on writing meanwhile.]";
    public const string HeldNote = "[This answer cannot go on until the operators of this service have looked at it. You can go on writing meanwhile.]";
    public const string StopNote = "[This answer was stopped.]";

    private const string DelayNote = "[The assistant is busy or unavailable. This answer continues by itself.]\n\n";
    private const string StillOpenNote = "[This question is still open:]";
    private const string Done = "[DONE]";
    private const string Break = "\n\n";

    private int _length;
    private bool _needsBreak;

    /// <summary>A question of an earlier exchange. It ends each completion until it is answered, since the client has no other route.</summary>
    public QuestionView? OpenQuestion { get; init; }

    public bool CanRetract => false;

    public bool RepeatsJoinedAnswer => true;

    private string FinishReason => view.IsCutOff == true ? "length" : "stop";

    public static object ErrorOf(Problem problem, int status)
    {
        var type = status < StatusCodes.Status500InternalServerError ? "invalid_request_error" : "server_error";
        return new { error = new { problem.Message, type, problem.Code } };
    }

    public IEnumerable<object> Begin() => [Chunk(new { role = "assistant", content = "" })];

    public IEnumerable<object> Encode(ExchangeUpdate update)
    {
        _needsBreak |= update is ExchangeUpdate.StepStarted;
        return update switch
        {
            ExchangeUpdate.ReasoningAdded added => [Chunk(new { reasoning_content = added.Text })],
            ExchangeUpdate.TextAdded added => [Content(added.Text)],
            ExchangeUpdate.SourcesAdded when AnnotationsOf(view.Step, _length) is [_, ..] annotations => [Chunk(new { annotations })],
            ExchangeUpdate.FileAdded => [Paragraph(LinkTo(view.Step.Files[^1]))],

            // As content, the note would stay in the answer.
            ExchangeUpdate.Delayed { IsDelayed: true } => [Chunk(new { reasoning_content = DelayNote })],
            ExchangeUpdate.Paused or ExchangeUpdate.Ended => Finish(update),
            _ => [],
        };
    }

    public IEnumerable<object> Fail(Problem problem) => [ErrorOf(problem, StatusCodes.Status500InternalServerError), Done];

    /// <summary>Returns the whole answer for a request without streaming, which never contains retracted text.</summary>
    /// <param name="knownSteps">The steps that an earlier completion contained.</param>
    public object Complete(int knownSteps, ExchangeUpdate last)
    {
        var steps = view.Steps.Skip(knownSteps).ToList();
        var texts = last is ExchangeUpdate.Ended { IsJoined: true } joined ? [joined.Answer]
            : steps.SelectMany(step => step.Files.Select(LinkTo).Prepend(step.Text));
        var reasoning = string.Concat(steps.Select(step => step.Reasoning));
        var content = string.Join(Break, texts.Concat(Notes()).Where(text => text != ""));
        var annotations = steps.SelectMany(step => AnnotationsOf(step, content.IndexOf(step.Text, StringComparison.Ordinal) + step.Text.Length)).ToList();
        var message = new
        {
            role = "assistant",
            content,
            annotations = annotations.Count == 0 ? null : annotations,
            reasoning_content = reasoning == "" ? null : reasoning,
        };
        return Envelope("chat.completion", [new { index = 0, message, finish_reason = FinishReason }], UsageOf(last));
    }

    /// <summary>The protocol has only citations of the web. One whose place is unknown stands at the end of its step.</summary>
    /// <param name="end">Where the text of the step ends in the completion.</param>
    private static List<object> AnnotationsOf(StepView step, int end)
    {
        var length = step.Text.Length;
        return [.. step.Sources.Where(source => source.Url is not null).Select(source =>
        {
            var (first, last) = source.Span is { Start: >= 0 } span && span.Start <= span.End && span.End <= length ? span : (length, length);
            var citation = new { source.Url, source.Title, start_index = end - length + first, end_index = end - length + last };
            return new { type = "url_citation", url_citation = citation };
        })];
    }

    private static string LinkTo(FileView file)
    {
        var link = $"[{string.Concat((file.Name ?? "file").Split('[', ']', '\\'))}]({file.Url})";
        return file.MediaType.StartsWith("image/", StringComparison.Ordinal) ? $"!{link}" : link;
    }

    private static object UsageOf(ExchangeUpdate last)
    {
        var used = (last as ExchangeUpdate.Ended)?.Usage ?? new UsageDetails();
        var input = used.InputTokenCount ?? 0;
        var output = used.OutputTokenCount ?? 0;
        return new { prompt_tokens = input, completion_tokens = output, total_tokens = used.TotalTokenCount ?? input + output };
    }

    /// <summary>Says in text what the protocol has no field for. The next message answers the first question.</summary>
    private string[] Notes() => view switch
    {
        { Questions: [var question, ..] } => OpenAIAnswers.Ask(question),
        { IsHeld: true } => [HeldNote, .. Reminder()],
        { State: ExchangeState.Paused } => [WaitNote, .. Reminder()],
        { State: ExchangeState.Stopped } => [StopNote, .. Reminder()],
        _ => Reminder(),
    };

    private string[] Reminder() => OpenQuestion is null ? [] : [StillOpenNote, .. OpenAIAnswers.Ask(OpenQuestion)];

    private IEnumerable<object> Finish(ExchangeUpdate last)
    {
        foreach (var note in Notes()) yield return Paragraph(note);
        yield return Chunk(new { }, FinishReason);
        if (includesUsage) yield return Envelope("chat.completion.chunk", [], UsageOf(last));
        yield return Done;
    }

    private object Paragraph(string text)
    {
        _needsBreak = true;
        return Content(text);
    }

    private object Content(string text)
    {
        var content = _length > 0 && _needsBreak ? Break + text : text;
        _length += content.Length;
        _needsBreak = false;
        return Chunk(new { content });
    }

    private object Chunk(object delta, string? finishReason = null) =>
        Envelope("chat.completion.chunk", [new Dictionary<string, object?> { ["index"] = 0, ["delta"] = delta, ["finish_reason"] = finishReason }]);

    private object Envelope(string kind, object[] choices, object? usage = null) =>
        new { view.Id, @object = kind, created = created.ToUnixTimeSeconds(), model, choices, usage };
}
