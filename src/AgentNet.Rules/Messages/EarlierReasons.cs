namespace AgentNet.Messages;

/// <summary>
/// Reads the reason of a problem that a release before 0.5 has stored, and that has only a message. These are the words of those
/// releases: never change them, and do not share them with the code that writes messages.
/// </summary>
internal static class EarlierReasons
{
    public static ProblemReason Parse(string code, string message) => code switch
    {
        "held" => new ProblemReason
        {
            HeldFor = message.EndsWith(')') ? message[(message.LastIndexOf('(') + 1)..^1] : "",
            Subject = message.Split('\'').ElementAtOrDefault(1) ?? "",
            MayDrop = message.Contains("Or drop the call with `agentnet retry ID --again`", StringComparison.Ordinal),
            MayReuse = OffersReuse(message),
        },
        "undo-failed" => new ProblemReason { MayReuse = OffersReuse(message) },
        "model-refused" => new ProblemReason { IsFiltered = message.Contains("its content filter blocked", StringComparison.Ordinal) },
        _ => new ProblemReason(),
    };

    private static bool OffersReuse(string message) =>
        message.Contains("If the code can work with the stored copy, add --reuse to the retry.", StringComparison.Ordinal);
}
