using System.Text;

namespace AgentNet.Durable.Values;

/// <summary>Writes an exception for people who look at the steps of a task.</summary>
internal static class StackText
{
    private const int MaxLength = 32_000;
    private const int MaxMessageLength = 4_000;
    private const int MaxCauses = 10;

    /// <param name="withMessages">False for the client of a model, whose messages may repeat a key.</param>
    public static string Of(Exception error, bool withMessages = true)
    {
        var text = new StringBuilder();
        foreach (var cause in TaskHistory.CausesOf(error).Take(MaxCauses))
        {
            text.Append(text.Length == 0 ? "" : "\nCaused by ").Append(cause.GetType());
            if (withMessages) text.Append(": ").Append(Cut(cause.Message, MaxMessageLength));
            if (cause.StackTrace is { } stack) text.Append('\n').Append(stack);
        }

        return Cut(text.ToString(), MaxLength);
    }

    private static string Cut(string text, int length) => text.Length <= length ? text : $"{text[..length]}…";
}
