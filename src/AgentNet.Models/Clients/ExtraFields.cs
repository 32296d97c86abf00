using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.Common.Settings;
using AgentNet.ReadyAgents.Models;

namespace AgentNet.Models.Clients;

/// <summary>The fields that the settings add to each request of a model.</summary>
internal sealed class ExtraFields
{
    // The node could not replay, count or read a request whose model, conversation, tools or form of answer are not its own.
    private static readonly string[] Reserved =
        ["model", "messages", "input", "contents", "system", "instructions", "systemInstruction", "system_instruction", "tools", "stream"];

    private static readonly string[] Limits = ["max_tokens", "max_completion_tokens", "max_output_tokens", "maxOutputTokens"];

    private readonly JsonObject _fields;

    public ExtraFields(string name, ModelOptions model)
    {
        _fields = SettingsInput.ToJson(model.ExtraFields);
        if (_fields.FirstOrDefault(field => Reserved.Contains(field.Key, StringComparer.OrdinalIgnoreCase)).Key is { } reserved)
            throw new AgentNetException("invalid-setting", $"Models:{name}:ExtraFields cannot have '{reserved}', which the node writes itself. Remove it.");

        // Gemini reads both spellings, and its library writes this one.
        if (model.Protocol == ModelOptions.Gemini && _fields.Remove("generation_config", out var config)) _fields["generationConfig"] = config;
        foreach (var owner in new[] { _fields, _fields["generationConfig"] as JsonObject })
        {
            foreach (var limit in Limits)
            {
                if (owner is null || !owner.Remove(limit, out var value)) continue;

                OutputTokens = int.TryParse($"{value}", out var tokens) && tokens > 0 ? tokens : throw new AgentNetException(
                    "invalid-setting", $"'{limit}' in Models:{name}:ExtraFields must be a whole number above 0, such as 32000.");
            }
        }
    }

    /// <summary>The limit of an answer, under whichever name it was set. A lower limit of a budget or an agent stays in effect.</summary>
    public int? OutputTokens { get; }

    public HttpMessageHandler AddTo(HttpMessageHandler network) => _fields.Count == 0 ? network : new Handler(_fields.ToJsonString(), network);

    private static void Merge(JsonObject request, JsonObject fields)
    {
        foreach (var (name, value) in fields)
        {
            if (value is null) request.Remove(name);
            else if (value is JsonObject inner && request[name] is JsonObject existing) Merge(existing, inner);
            else request[name] = value.DeepClone();
        }
    }

    /// <param name="fields">A text, since a JsonObject may not be read by several threads.</param>
    private sealed class Handler(string fields, HttpMessageHandler network) : DelegatingHandler(network)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Content is { Headers.ContentType.MediaType: "application/json" } content)
            {
                var body = JsonNode.Parse(await content.ReadAsByteArrayAsync(cancellationToken))!.AsObject();
                Merge(body, JsonNode.Parse(fields)!.AsObject());
                request.Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(body));
                request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
