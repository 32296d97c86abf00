namespace AgentNet.AI.Exchanges;

/// <summary>The name that a page gives to a conversation of its person.</summary>
internal static class ThreadId
{
    private const int MaxLength = 100;

    public static string Rule => $"The id of a thread has 1 to {MaxLength} letters, digits, '_' and '-'.";

    public static bool IsValid(string id) => id.Length is > 0 and <= MaxLength && id.All(one => char.IsAsciiLetterOrDigit(one) || one is '_' or '-');
}
