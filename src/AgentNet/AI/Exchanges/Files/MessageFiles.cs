using System.Security.Cryptography;
using System.Text;
using AgentNet.Storage;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Files;

/// <summary>Stores each file of a conversation once, under its hash. Inputs, sessions and transcripts contain only a reference to it.</summary>
internal sealed class MessageFiles(Database database, PayloadStore payloads)
{
    /// <summary>The additional property of a text that has the id of the file from which it was read.</summary>
    public const string SourceProperty = "agentnet.file";

    private const string Prefix = "agentnet-";
    private const int HashLength = 40;

    public static bool IsId(string id) =>
        id.Length == Prefix.Length + HashLength && id.StartsWith(Prefix, StringComparison.Ordinal) && id[Prefix.Length..].All(char.IsAsciiHexDigitLower);

    /// <summary>Whether content refers to a stored file, and not to one that the provider of a model has.</summary>
    public static bool IsStored(AIContent content) => content is HostedFileContent file && IsId(file.FileId);

    /// <summary>Returns what a model reads instead of a file.</summary>
    public static TextContent Describe(HostedFileContent file, string what) =>
        new(file.Name is null ? $"[A file of the type {file.MediaType} {what}]" : $"[The file {file.Name} {what}]");

    public async Task<HostedFileContent> StoreAsync(string owner, DataContent file, CancellationToken cancellationToken)
    {
        // The first line has the type and the name, so that the id alone is enough to serve the file.
        byte[] content = [.. JsonSerializer.SerializeToUtf8Bytes(new[] { file.MediaType, file.Name }), (byte)'\n', .. file.Data.Span];
        if (content.Length > PayloadStore.MaxSize)
            throw new PermanentTaskException("file-too-large", $"The file has {file.Data.Length} bytes, and at most {PayloadStore.MaxSize} are allowed.");

        var id = Prefix + Convert.ToHexStringLower(SHA256.HashData(content))[..HashLength];
        await database.WriteAsync([payloads.NoteWrite(owner), payloads.Insert(owner, id, content)], cancellationToken);
        return new HostedFileContent(id) { MediaType = file.MediaType, Name = file.Name };
    }

    /// <summary>Returns the message with references in place of its files.</summary>
    public async Task<ChatMessage> StoreAsync(string owner, ChatMessage message, CancellationToken cancellationToken)
    {
        var stored = message.Clone();
        stored.Contents = [];
        foreach (var content in message.Contents)
            stored.Contents.Add(content is DataContent file ? await StoreAsync(owner, file, cancellationToken) : content);
        return stored;
    }

    public async Task<DataContent?> FindAsync(string owner, string id, CancellationToken cancellationToken)
    {
        if (!IsId(id) || await payloads.FindAsync(owner, id, cancellationToken) is not { } content) return null;

        var end = Array.IndexOf(content, (byte)'\n');
        var head = JsonSerializer.Deserialize<string?[]>(Encoding.UTF8.GetString(content, 0, end))!;
        return new DataContent(content.AsMemory(end + 1), head[0]!) { Name = head[1] };
    }
}
