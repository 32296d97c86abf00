using System.ClientModel;
using System.Text.Json;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Messages;
using AgentNet.Models.Servers;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>
/// Describes what went wrong with a model. It shows the server's code and param, but never its message, which may repeat the prompt and parts of the key.
/// </summary>
internal static class ModelFailure
{
    /// <summary>Returns the exception that the task fails with. The task is retried only if that may help.</summary>
    public static Exception Of(Exception error) => Refusal.Of(error) switch
    {
        { IsAboutFileSize: true } refusal => FileRules.TooLargeForModel(refusal.MaxFileBytes),
        { Kind: RefusalKind.TooLong } refusal => new PermanentTaskException(
            "context-exceeded", $"The text is too long for the language model{DetailsOf(refusal)}. Send a shorter one, or use a model with a larger context."),
        { Kind: RefusalKind.NoCredit } => Refused(error, "Add credit, or raise the spending limit of the account."),
        { Kind: RefusalKind.Filtered } => Refused(error, "Ask in other words."),
        { IsAboutModel: true } => Refused(error, $"Correct its Name and Endpoint in the section {ModelOptions.Section} of the configuration."),
        { Kind: RefusalKind.Invalid } => Refused(error, $"Correct the settings of its client, for example in the section {ModelOptions.Section}."),
        { Wait: { } wait } refusal =>
            new TaskPostponedException(wait, $"The language model allows no more requests for {wait.TotalSeconds:0} s{DetailsOf(refusal)}."),
        _ when IsOfClient(error) => new AgentNetException("model-failed", $"The language model gave no answer: {Describe(error)}. The node's log shows where."),
        _ => Temporary(Describe(error)),
    };

    /// <summary>Whether the code of a client has failed, and not the server or the connection to it.</summary>
    public static bool IsOfClient(Exception error) => Refusal.Of(error) is null && DescribeTransport(Refusal.CauseOf(error)) is null;

    /// <summary>Returns the exception for a missing answer. The task is retried, since another attempt may get one.</summary>
    public static AgentNetException Temporary(string reason) =>
        new("model-failed", $"The language model gave no answer: {reason}. If this continues, check the section {ModelOptions.Section} of the configuration.");

    public static string Describe(Exception error) => Refusal.Of(error) is { } refusal
        ? ReasonOf(refusal) + DetailsOf(refusal)
        : DescribeTransport(Refusal.CauseOf(error)) ?? $"its client failed with {Refusal.CauseOf(error).GetType().Name}";

    /// <summary>Throws if an answer is cut off, declined or empty.</summary>
    /// <param name="isOfMember">Whether other agents go on from the answer, which may then be short or empty.</param>
    /// <param name="mayContinue">Whether a later message can ask for the rest of a text that is cut off.</param>
    public static void Check(ChatResponse answer, bool isOfMember = false, bool mayContinue = false, bool mayBeEmpty = false)
    {
        // A call in such an answer may lack a part of its arguments.
        var isUsable = isOfMember || (mayContinue && answer.Text != "" && !ContentsOf(answer).Any(content => content is FunctionCallContent));
        if (answer.FinishReason == ChatFinishReason.Length && !isUsable)
            throw new PermanentTaskException("answer-cut-off", "The language model's answer was cut off: it is longer than the model may write. Ask for a shorter one, or raise the limit.");
        if (FindDeclined(answer) is { } declined) throw declined;
        if (!isOfMember && !mayBeEmpty && EmptyAnswers.Is(answer)) throw Temporary("its answer was empty");
    }

    /// <summary>Returns the failure if the model has declined to answer, or a filter has stopped its answer.</summary>
    public static PermanentTaskException? FindDeclined(ChatResponse answer) =>
        answer.FinishReason == ChatFinishReason.ContentFilter
        || ContentsOf(answer).Any(content => content is ErrorContent { ErrorCode: ResponsesProtocol.Declined })
            ? Refused("The language model declined to answer, or its content filter blocked the answer. Ask in other words.", isFiltered: true)
            : null;

    private static string? DescribeTransport(Exception cause) => cause switch
    {
        OperationCanceledException or TimeoutException => "it did not answer in time (a model that thinks for long needs a larger Timeout)",
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError } away =>
            $"it cannot be reached: {away.Message}",
        HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } => "the connection broke before its answer was complete",
        HttpIOException { HttpRequestError: HttpRequestError.InvalidResponse } => "it has given up its answer",
        HttpRequestException or IOException or ClientResultException => "it cannot be reached, or the connection broke",
        JsonException or FormatException => "its answer does not follow the protocol",
        _ => null,
    };

    private static IEnumerable<AIContent> ContentsOf(ChatResponse answer) => answer.Messages.SelectMany(message => message.Contents);

    private static PermanentTaskException Refused(Exception error, string advice) =>
        Refused($"The language model refused the request: {Describe(error)}. {advice}", Refusal.Of(error)?.Kind == RefusalKind.Filtered);

    private static PermanentTaskException Refused(string message, bool isFiltered) =>
        new("model-refused", message) { Reason = new ProblemReason { IsFiltered = isFiltered } };

    private static string ReasonOf(Refusal refusal) => (refusal.Kind, refusal.Status) switch
    {
        (RefusalKind.TooLong, _) => "the text is too long for it",
        (RefusalKind.NoCredit, _) => "the account has no credit left",
        (RefusalKind.Filtered, _) => "its content filter blocked the text",
        _ when refusal.IsAboutKey => "it does not accept the key",
        _ when refusal.IsAboutModel => "its endpoint does not have this model (it may be retired), or is the wrong address",
        (_, 429 or 529) => "it is overloaded, or your rate limit is reached",
        (_, var status) => $"it answered with HTTP {status}",
    };

    private static string DetailsOf(Refusal refusal) => (refusal.Code, refusal.Param) switch
    {
        (null, null) => "",
        (var code, null) => $" (code {code})",
        (null, var param) => $" (param {param})",
        var (code, param) => $" (code {code}, param {param})",
    };
}
