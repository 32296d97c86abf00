using AgentNet.Messages;

namespace AgentNet.AI.Exchanges;

/// <summary>Says why an exchange has failed.</summary>
internal static class ExchangeFailure
{
    /// <summary>Returns a failure without the texts that are meant for developers and operators.</summary>
    public static Problem ForPerson(Problem? problem) => new(problem?.Code ?? Problem.AgentError, problem?.Code switch
    {
        "budget-exceeded" => "This answer would take more than is allowed. Ask for less.",
        Problem.CapReached or "file-too-large" => problem.Message,
        "context-exceeded" => "The message is too long. Send a shorter one.",
        "answer-cut-off" => "The answer was too long. Ask for a shorter one.",
        "model-refused" when problem.IsFiltered => "The assistant could not answer this message. Ask in other words, or without files.",
        "model-refused" => "The assistant could not answer. Try again later. If your message has files, try it without them.",
        "model-failed" => "The assistant is not available at the moment. Try again later.",
        "agent-loops" => "The assistant has made no progress. Ask in other words.",
        "team-changed" => "The assistant was updated, and could not answer. Try again.",
        Problem.MaxCrashesExceeded => "The assistant could not process this message. Do not send it again.",
        "timed-out" => "The answer took too long. Try again.",
        _ => "The answer failed. Try again later.",
    });
}
