using System.Text.RegularExpressions;

namespace AgentNet.AI.Metering;

/// <summary>Refusals of one file, which say nothing about the context of the model.</summary>
internal sealed partial class Refusal
{
    public bool IsAboutFileSize => Status is 400 or 413 or 422 && FileTooLarge().IsMatch(_text);

    /// <summary>The size of the largest file that fits, if the refusal names a limit. Anthropic's is for the Base64, which takes a third more.</summary>
    public long? MaxFileBytes =>
        EncodedLimit().Match(_text) is { Success: true } found && long.TryParse(found.Groups[1].Value, out var limit) ? limit / 4 * 3 : null;

    [GeneratedRegex(
        "image exceeds [0-9]+ ?MB" // Anthropic, Bedrock
        + "|(image|file)_too_large|file_above_max_size", // OpenAI
        RegexOptions.IgnoreCase)]
    private static partial Regex FileTooLarge();

    [GeneratedRegex("bytes > ([0-9]+) bytes")]
    private static partial Regex EncodedLimit();
}
