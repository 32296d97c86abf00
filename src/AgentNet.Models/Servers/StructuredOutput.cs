using System.Text.Json;
using AgentNet.AI.Metering;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Servers;

/// <summary>
/// Asks for an answer that fits a schema, in the most reliable form that the server accepts. Strict schemas cannot express a dictionary, for example, and
/// some servers take no schema at all.
/// </summary>
internal sealed class StructuredOutput(IChatClient model) : DelegatingChatClient(model)
{
    private const string Strict = "strict";

    // The clients of other providers are strict by themselves, or would pass the property on to their servers.
    private Form _form = model.GetService<ChatClientMetadata>()?.ProviderName == "openai" ? Form.Strict : Form.Schema;

    private enum Form
    {
        Strict,
        Schema,
        Instructions,
    }

    public static bool IsAboutFormat(Refusal refusal) =>
        refusal.Kind == RefusalKind.Invalid && refusal.Mentions("response_format", "json_schema", "text.format", "output_config.format", "output format");

    public static bool IsStrict(ChatOptions? options) => options?.AdditionalProperties?.GetValueOrDefault(Strict) is true;

    public override Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        Resend.WholeAsync(() => base.GetResponseAsync(messages, Apply(options), cancellationToken), ChangeAsync);

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        Resend.StreamAsync(() => base.GetStreamingResponseAsync(messages, Apply(options), cancellationToken), ChangeAsync, cancellationToken);

    private ChatOptions? Apply(ChatOptions? options)
    {
        if (_form == Form.Schema || options?.ResponseFormat is not ChatResponseFormatJson { Schema: { } schema }) return options;

        var applied = options.Clone();
        if (_form == Form.Instructions)
        {
            applied.ResponseFormat = null;
            applied.Instructions = $"{options.Instructions}\n\nAnswer only with JSON that fits this JSON Schema: {schema.GetRawText()}".TrimStart();
        }
        else if ((applied.AdditionalProperties ??= []).TryAdd(Strict, true))
        {
            applied.Tools = options.Tools?.Select(tool => tool is AIFunctionDeclaration function ? new LooseFunction(function) : tool).ToList();
        }

        return applied;
    }

    private ValueTask<bool> ChangeAsync(Exception error, Refusal refusal)
    {
        if (_form == Form.Instructions || !IsAboutFormat(refusal)) return new(false);

        _form++;
        return new(true);
    }

    /// <summary>The option also applies to functions, whose optional arguments the model would have to fill in.</summary>
    private sealed class LooseFunction(AIFunctionDeclaration function) : AIFunctionDeclaration
    {
        public override string Name => function.Name;

        public override string Description => function.Description;

        public override JsonElement JsonSchema => function.JsonSchema;

        public override IReadOnlyDictionary<string, object?> AdditionalProperties =>
            new Dictionary<string, object?>(function.AdditionalProperties) { [Strict] = function.AdditionalProperties.GetValueOrDefault(Strict) ?? false };
    }
}
