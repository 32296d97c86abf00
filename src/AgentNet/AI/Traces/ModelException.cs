using AgentNet.AI.Metering;

namespace AgentNet.AI.Traces;

/// <summary>The failure of a request as its span shows it, without the server's message. Callers get the original.</summary>
internal sealed class ModelException(Exception original) : Exception(Describe(original))
{
    public Exception Original { get; } = original;

    private static string Describe(Exception error) =>
        Refusal.Of(error) is { } refusal ? $"HTTP {refusal.Status} {refusal.Code}".TrimEnd() : Refusal.CauseOf(error).GetType().Name;
}
