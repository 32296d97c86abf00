using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Servers;

/// <summary>
/// Carries the large files of a request past OpenAI's library, which would copy each of them many times as a text. The library gets a few random bytes
/// instead, and <see cref="ContentWithFiles"/> writes the file in their place.
/// </summary>
internal sealed class RequestFiles : IDisposable
{
    /// <summary>The length of a placeholder in Base64. It has only letters and digits, which JSON never escapes.</summary>
    public const int PlaceholderLength = 44;

    private const int MinFileLength = 16 << 10;

    private static readonly ConcurrentDictionary<string, ReadOnlyMemory<byte>> Files = [];

    private readonly List<string> _placeholders = [];

    public static ReadOnlySpan<byte> Prefix => "AgentNetFile"u8;

    /// <summary>Whether any request of this process has a placeholder.</summary>
    public static bool AreInUse => !Files.IsEmpty;

    public static bool TryFind(ReadOnlySpan<byte> placeholder, out ReadOnlyMemory<byte> file) =>
        Files.TryGetValue(Encoding.UTF8.GetString(placeholder), out file);

    /// <summary>Returns the message with placeholders, which are valid until this object is disposed.</summary>
    public ChatMessage Replace(ChatMessage message)
    {
        if (!message.Contents.Any(IsLarge)) return message;

        var light = message.Clone();
        light.Contents = [.. message.Contents.Select(content => IsLarge(content) ? Replace((DataContent)content) : content)];
        return light;
    }

    public void Dispose()
    {
        foreach (var placeholder in _placeholders) Files.TryRemove(placeholder, out _);
    }

    private static bool IsLarge(AIContent content) => content is DataContent { RawRepresentation: null, Data.Length: >= MinFileLength };

    private DataContent Replace(DataContent file)
    {
        var placeholder = Encoding.UTF8.GetString(Prefix) + RandomNumberGenerator.GetHexString(PlaceholderLength - Prefix.Length);
        Files[placeholder] = file.Data;
        _placeholders.Add(placeholder);
        return new DataContent(Convert.FromBase64String(placeholder), file.MediaType) { Name = file.Name, AdditionalProperties = file.AdditionalProperties };
    }
}
