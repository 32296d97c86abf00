using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Agents;

/// <summary>A page of what was said in a conversation.</summary>
/// <param name="NextPageToken">Leads to earlier exchanges, if there are any.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TranscriptResource(IReadOnlyList<ExchangeResource> Exchanges, string? NextPageToken);

/// <summary>A message with the finished parts of its answer.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ExchangeResource(string TaskId, DateTimeOffset SentAt, ExchangeState State, IReadOnlyList<ExchangePartResource> Parts)
{
    internal static ExchangeResource Of(Exchange exchange)
    {
        var parts = exchange.Input.Concat(exchange.Answer).SelectMany(ExchangePartResource.AllOf);
        return new ExchangeResource(exchange.TaskId, exchange.SentAt, exchange.State, [.. parts]);
    }
}

/// <summary>A part of a message.</summary>
/// <param name="Role">The author: user, assistant, tool or system.</param>
/// <param name="Type">One of text, reasoning, file, call, result and source.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ExchangePartResource(string Role, string Type)
{
    /// <summary>The text or the reasoning, or the address of a source or of a file that is not stored.</summary>
    public string? Text { get; init; }

    /// <summary>The name of the tool or of the file, or the title of the source.</summary>
    public string? Name { get; init; }

    /// <summary>The same in a call and its result.</summary>
    public string? CallId { get; init; }

    /// <summary>The arguments of a call, or its result.</summary>
    public RawJson? Value { get; init; }

    /// <summary>The arguments of the model, if a person has changed them with their approval.</summary>
    public RawJson? Proposed { get; init; }

    public string? FileId { get; init; }

    public string? MediaType { get; init; }

    /// <summary>The member of a team that has written it, or has made the call.</summary>
    public string? Member { get; init; }

    internal static IEnumerable<ExchangePartResource> AllOf(ChatMessage message)
    {
        var role = message.Role.Value;
        var sources = Citations.Of(message).Select(cited => new ExchangePartResource(role, "source") { Name = cited.Title, Text = cited.Url?.OriginalString });
        return message.Contents.Select(content => Describe(role, content)).OfType<ExchangePartResource>().Concat(sources.Distinct())
            .Select(part => part with { Member = message.Role == ChatRole.Assistant ? message.AuthorName : null });
    }

    private static ExchangePartResource? Describe(string role, AIContent content) => content switch
    {
        TextContent text => new(role, "text") { Text = text.Text },
        TextReasoningContent reasoning => new(role, "reasoning") { Text = reasoning.Text },
        HostedFileContent file => new(role, "file") { Name = file.Name, FileId = file.FileId, MediaType = file.MediaType },
        UriContent link => new(role, "file") { Text = link.Uri.OriginalString, MediaType = link.MediaType },
        FunctionCallContent call => new(role, "call")
        {
            Name = call.Name, CallId = call.CallId, Value = ToJson(call.Arguments),
            Proposed = call.AdditionalProperties?.GetValueOrDefault(ExchangeCall.ProposedProperty) is { } proposed ? ToJson(proposed) : null,
        },
        FunctionResultContent result => new(role, "result") { CallId = result.CallId, Value = ToJson(result.Result) },
        _ => null,
    };

    private static RawJson ToJson(object? value) =>
        new(JsonSerializer.SerializeToUtf8Bytes(JsonSerializer.SerializeToElement(value, AIJsonUtilities.DefaultOptions), GatewayJson.Options));
}
