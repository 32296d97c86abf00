using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Workflows;

/// <summary>Recognizes a message or an executor in a later attempt, although the framework gives them new ids and times.</summary>
internal static partial class Fingerprint
{
    private static readonly JsonSerializerOptions Options = new(StoredValue.Options) { Converters = { new ContentConverter() } };

    public static string Of(object message)
    {
        var content = message is PortableValue portable ? portable.As<object>() : message;
        var text = StoredValue.TryWrite(content, Options) ?? $"{content}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);
    }

    public static string WithoutRandomPart(string id) => Guids().Replace(id, "");

    [GeneratedRegex("_?[0-9a-f]{8}([-_]?[0-9a-f]{4}){3}[-_]?[0-9a-f]{12}")]
    private static partial Regex Guids();

    private sealed class ContentConverter : JsonConverter<ChatMessage>
    {
        public override ChatMessage Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, ChatMessage value, JsonSerializerOptions options)
        {
            var files = value.Contents.Where(content => content is DataContent or UriContent or HostedFileContent);
            JsonSerializer.Serialize(writer, new { value.Role, Author = WithoutRandomPart(value.AuthorName ?? ""), value.Text, Files = files }, options);
        }
    }
}
