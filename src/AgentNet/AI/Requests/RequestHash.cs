using System.Runtime.InteropServices;
using System.Security.Cryptography;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>Hashes what a model reads. Ids and times of messages are left out, since they differ in each attempt.</summary>
internal static class RequestHash
{
    private const int Bytes = 12;

    public static string Of(IEnumerable<ChatMessage> messages, params IEnumerable<object?> settings)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var setting in settings) Add($"{TextOf(setting)}\0");
        foreach (var message in messages)
        {
            Add($"\0{message.Role}\0");

            // A stored answer has its text in one piece, so nothing may separate the contents.
            foreach (var content in message.Contents)
            {
                if (content is DataContent file) hash.AppendData(file.Data.Span);
                else Add(TextOf(content));
            }
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset(), 0, Bytes);

        void Add(string text) => hash.AppendData(MemoryMarshal.AsBytes(text.AsSpan()));
    }

    private static string TextOf(object? part) => part switch
    {
        string text => text,
        TextContent text => text.Text,
        FunctionCallContent call => $"{call.CallId} {call.Name} {TextOf(call.Arguments)}",
        FunctionResultContent result => $"{result.CallId} {TextOf(result.Result)}",
        ToolApprovalResponseContent response => $"{TextOf(response.ToolCall)} {response.Approved}",
        UriContent link => link.Uri.OriginalString,
        HostedFileContent file => file.FileId,
        null or AIContent => "",
        _ => ToJson(part),
    };

    private static string ToJson(object value)
    {
        try
        {
            return JsonSerializer.SerializeToElement(value, ChatInput.Json).ToString();
        }
        catch (Exception error) when (error is JsonException or NotSupportedException or ArgumentException)
        {
            return value.GetType().Name;
        }
    }
}
