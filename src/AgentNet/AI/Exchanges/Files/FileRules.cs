using System.Globalization;
using AgentNet.AI.Inspection;
using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Files;

/// <summary>Refuses files that an agent cannot take, in words that a page can show to the person who sent them.</summary>
internal static class FileRules
{
    private const int MaxFiles = 10;
    private const int MaxNameLength = 255;

    /// <summary>Returns the message with each file under the type that its content has, preferring one that the agent takes.</summary>
    public static ChatMessage Recognize(ChatMessage message, Capability capability)
    {
        if (!message.Contents.Any(content => content is DataContent)) return message;

        var recognized = message.Clone();
        recognized.Contents = [.. message.Contents.Select(content => content is DataContent file ? Recognize(file, capability) : content)];
        return recognized;
    }

    public static void Check(IEnumerable<ChatMessage> messages, Capability capability)
    {
        foreach (var message in messages)
        {
            if (message.Contents.Count(content => content is DataContent) is > MaxFiles and var count)
                throw new AgentNetException("file-too-large", $"The message has {count} files. Send at most {MaxFiles} at a time.");
            foreach (var content in message.Contents) Check(content, capability);
        }
    }

    public static bool Takes(Capability capability, DataContent file) =>
        file.Data.Length <= capability.MaxFileSize && capability.FileTypes.Any(accepted => Matches(file.MediaType, accepted));

    /// <summary>Returns the failure for a file that the provider of a model has refused, although the agent takes it.</summary>
    public static PermanentTaskException TooLargeForModel(long? maxBytes) => new(
        "file-too-large",
        $"A file is too large for the language model. Send {(maxBytes is { } most ? $"one of at most {Describe(most, Math.Floor)}" : "a smaller one")}.");

    private static DataContent Recognize(DataContent file, Capability capability)
    {
        var types = FileType.FindAll(file.Data.Span, file.MediaType, file.Name);
        var type = types.Find(one => capability.FileTypes.Any(accepted => Matches(one, accepted))) ?? types[0];
        return type == file.MediaType ? file : new DataContent(file.Data, type) { Name = file.Name, AdditionalProperties = file.AdditionalProperties };
    }

    private static void Check(AIContent content, Capability capability)
    {
        var (type, name, size) = content switch
        {
            DataContent file => (file.MediaType, file.Name, file.Data.Length),
            UriContent link => (link.MediaType, null, 1),
            HostedFileContent hosted when !capability.TakesMessages => (hosted.MediaType ?? "", hosted.Name, 1),
            _ => ((string?)null, (string?)null, 0),
        };
        if (type is null) return;

        var subject = name is { Length: > 0 and <= MaxNameLength } ? $"The file '{name}'" : "The file";
        if (capability.FileTypes.Count == 0) throw new AgentNetException("file-unsupported", "This agent cannot read files. Send only text.");
        if (!capability.FileTypes.Any(accepted => Matches(type, accepted)))
            throw new AgentNetException("file-unsupported", $"{subject} is of a type that this agent cannot read. Send {Describe(capability.FileTypes)}.");
        if (name?.Length > MaxNameLength) throw new AgentNetException("file-unsupported", "The name of the file is too long. Rename it.");
        if (size == 0) throw new AgentNetException("file-unsupported", $"{subject} is empty. Choose it again.");
        if (size <= capability.MaxFileSize) return;

        // Rounded apart, so that a file that is just too large does not seem to fit.
        var (has, most) = (Describe(size, Math.Ceiling), Describe(capability.MaxFileSize, Math.Floor));
        throw new AgentNetException("file-too-large", $"{subject} has {has}. Send one of at most {most}.");
    }

    private static bool Matches(string type, string accepted) => accepted == "*/*" || (accepted.EndsWith("/*", StringComparison.Ordinal)
        ? type.StartsWith(accepted[..^1], StringComparison.OrdinalIgnoreCase)
        : type.Split(';')[0].Trim().Equals(accepted, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns "PNG, PDF or text".</summary>
    private static string Describe(IEnumerable<string> types)
    {
        var names = types.Select(type => type.Split('/') is [var kind, "*" or "plain"] ? kind : type.Split('/')[^1].ToUpperInvariant()).Distinct().ToList();
        return names.Count == 1 ? names[0] : $"{string.Join(", ", names[..^1])} or {names[^1]}";
    }

    private static string Describe(long bytes, Func<double, double> round) => bytes switch
    {
        >= 1 << 20 => string.Create(CultureInfo.InvariantCulture, $"{round(bytes * 10.0 / (1 << 20)) / 10} MB"),
        >= 1 << 10 => string.Create(CultureInfo.InvariantCulture, $"{round(bytes / 1024.0)} KB"),
        _ => $"{bytes} bytes",
    };
}
