using System.Buffers.Text;
using System.Text;
using AgentNet.AI.Exchanges.Files;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Collects and checks the parts of the message that a person sends. Nothing else of a request reaches the agent.</summary>
internal sealed class NewMessage(ChatRequest request)
{
    private const int MaxIdLength = 200;
    private const int MaxNameLength = 255;
    private const int MaxHeadLength = 4096;
    private const int MaxParts = 100;

    private readonly List<AIContent> _contents = [];
    private int _textLength;

    public static AgentNetException Invalid(string message) => new("invalid-message", message);

    public static AgentNetException Missing() => Invalid("The request has no new message. The last message must be the user's.");

    public static AgentNetException UnknownPart() => Invalid("The message has a part that is neither text nor a file.");

    public static AgentNetException Link() => Invalid("Links to files are not opened. Attach the file itself.");

    public static string CheckId(string? id) => id is { Length: > 0 and <= MaxIdLength } && !id.Any(char.IsControl)
        ? id
        : throw Invalid($"The message needs an id of 1 to {MaxIdLength} characters.");

    public void AddText(string? text)
    {
        if (text is null) throw Invalid("A part of the message has no text.");
        if ((_textLength += text.Length) > request.Options.MaxTextLength)
            throw new AgentNetException("message-too-large", $"The message is too long. Write at most {request.Options.MaxTextLength:N0} characters.");
        if (text != "") Add(new TextContent(text));
    }

    /// <summary>Adds a file from a data URL. Other URLs are refused, so that a person cannot make the node or its model fetch anything.</summary>
    public void AddDataUrl(JsonElement url, string? mediaType, string? name)
    {
        if (request.KeptFiles.Count > 0 && request.KeptFiles.TryGetValue(url.AsText() ?? "", out var kept))
        {
            Add(kept);
            return;
        }

        var text = request.Files.Read(url);
        var comma = text.Span.IndexOf((byte)',');
        var head = Encoding.UTF8.GetString(text.Span[..Math.Min(comma < 0 ? text.Length : comma, MaxHeadLength)]);
        if (!head.StartsWith("data:", StringComparison.OrdinalIgnoreCase)) throw Link();
        if (comma < 0 || !head.EndsWith(";base64", StringComparison.OrdinalIgnoreCase)) throw Unreadable();

        AddFile(text[(comma + 1)..], string.IsNullOrEmpty(mediaType) ? head["data:".Length..^";base64".Length] : mediaType, name);
    }

    public void AddBase64(JsonElement data, string? mediaType, string? name) => AddFile(request.Files.Read(data), mediaType, name);

    public void AddTextFile(string name, byte[] content) => Add(new DataContent(content, "text/plain") { Name = name });

    public ChatMessage Build(string id) => _contents.Exists(content => content is not TextContent text || !string.IsNullOrWhiteSpace(text.Text))
        ? new ChatMessage(ChatRole.User, _contents) { MessageId = id }
        : throw Invalid("The message is empty. Write something, or attach a file.");

    private static AgentNetException Unreadable() => Invalid("A file is empty or cannot be read. Attach it again. Its data must be Base64.");

    /// <summary>Decodes the file in place. As a string, it would take almost three times its size.</summary>
    private void AddFile(Memory<byte> base64, string? mediaType, string? name)
    {
        if (name is not null && (name.Length > MaxNameLength || name.Any(char.IsControl)))
            throw Invalid($"The name of a file is too long or has control characters. Use at most {MaxNameLength} characters.");
        if (!Base64.IsValid(base64.Span, out var length) || length == 0) throw Unreadable();

        Base64.DecodeFromUtf8InPlace(base64.Span, out length);
        Add(new DataContent(base64[..length], FileType.Parse(mediaType)) { Name = name });
    }

    private void Add(AIContent content)
    {
        if (_contents.Count == MaxParts) throw new AgentNetException("message-too-large", $"The message has more than {MaxParts} parts. Attach fewer files.");
        _contents.Add(content);
    }
}
