namespace AgentNet.Messages;

/// <summary>Limits the texts that accompany a request. They travel between nodes with many others, and a larger frame than in node.conf is dropped.</summary>
internal static class Texts
{
    public const int MaxLength = 10_000;

    /// <summary>The limit for texts of which a history keeps many.</summary>
    public const int MaxReasonLength = 1000;

    public static string Shorten(string text, int maxLength = MaxLength) =>
        text.Length <= maxLength ? text : $"{text.AsSpan(0, char.IsHighSurrogate(text[maxLength - 1]) ? maxLength - 1 : maxLength)}...";
}
