using System.Buffers;
using System.ClientModel.Primitives;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.AI.Metering;
using OpenAI.Responses;

// OpenAI's library marks the Responses API as experimental.
#pragma warning disable OPENAI001

namespace AgentNet.Models.Servers;

/// <summary>Corrects an answer of a server that deviates from the Responses API, as <see cref="AnswerRepair"/> does for chat completions.</summary>
internal static class ResponsesRepair
{
    // The other fields of a response only repeat the request, which servers do in many forms.
    private static readonly string[] NeededFields = ["id", "object", "created_at", "model", "status", "output", "usage", "incomplete_details"];

    private static readonly string[] Times = ["created_at", "completed_at"];

    public static async Task<HttpContent> RepairAsync(HttpContent content, CancellationToken cancellationToken)
    {
        var body = await content.ReadAsStreamAsync(cancellationToken);
        if (content.Headers.ContentType?.MediaType != "application/json")
            return new StreamContent(new Events(body)) { Headers = { ContentType = content.Headers.ContentType } };

        var response = await JsonNode.ParseAsync(body, cancellationToken: cancellationToken) as JsonObject
            ?? throw new JsonException("The answer is not a JSON object.");
        RepairResponse(response);
        return new StringContent(response.ToJsonString(), Encoding.UTF8, "application/json");
    }

    private static void RepairResponse(JsonObject response)
    {
        foreach (var name in Times)
            if (response[name] is JsonValue value && value.TryGetValue<double>(out var seconds)) response[name] = (long)seconds;
        if (response["output"] is not JsonArray) response["output"] = new JsonArray();
        foreach (var item in response["output"]!.AsArray().OfType<JsonObject>()) RepairItem(item);
        if (response["usage"] is JsonObject usage) RemoveNulls(usage);
        if (IsReadable(response)) return;

        if (response["error"] is { } error) throw Refusal.InAnswer(error);
        foreach (var name in response.Select(field => field.Key).Except(NeededFields).ToList()) response.Remove(name);
    }

    private static void RepairItem(JsonObject item)
    {
        RemoveNulls(item);
        switch ($"{item["type"]}")
        {
            case "function_call":
                if (item["arguments"] is JsonObject arguments) item["arguments"] = arguments.ToJsonString();
                if (string.IsNullOrWhiteSpace($"{item["arguments"]}")) item["arguments"] = "{}";
                if ($"{item["call_id"]}" == "") item["call_id"] = CallIds.Create();
                break;
            case "message" when item["content"] is JsonValue text:
                item["content"] = new JsonArray(new JsonObject { ["type"] = "output_text", ["text"] = $"{text}" });
                break;
            case "message" or "reasoning":
                item[$"{item["type"]}" == "message" ? "content" : "summary"] ??= new JsonArray();
                break;
        }
    }

    /// <summary>The library expects a list or a number where some servers write null.</summary>
    private static void RemoveNulls(JsonObject fields)
    {
        foreach (var (name, value) in fields.ToList())
        {
            if (value is null) fields.Remove(name);
            else if (value is JsonObject inner && name.EndsWith("_details", StringComparison.Ordinal)) RemoveNulls(inner);
            else if (value is JsonArray parts && name == "content") parts.OfType<JsonObject>().ToList().ForEach(RemoveNulls);
        }
    }

    private static bool IsReadable(JsonObject response)
    {
        try
        {
            return ModelReaderWriter.Read<ResponseResult>(BinaryData.FromString(response.ToJsonString())) is not null;
        }
        catch (Exception error) when (error is InvalidOperationException or FormatException or ArgumentException or JsonException)
        {
            return false;
        }
    }

    /// <summary>Parses only the few events that have a response or an item, and passes on those with tokens.</summary>
    private sealed class Events(Stream answer) : LineStream(answer)
    {
        protected override bool TryPass(ReadOnlySpan<byte> line, IBufferWriter<byte> output)
        {
            if (line.IndexOf("\"response\":"u8) >= 0 || line.IndexOf("\"item\":"u8) >= 0) return false;

            output.Write(line);
            output.Write("\n"u8);
            return true;
        }

        protected override string Replace(string? line)
        {
            HasEnded = line is null;
            var isEvent = line is not null && line.StartsWith(Data, StringComparison.Ordinal) && line.AsSpan().TrimEnd() is [.., '}'];
            return $"{(isEvent ? Repair(line!) : line)}\n";
        }

        private static string Repair(string line)
        {
            if (JsonNode.Parse(line[Data.Length..]) is not JsonObject update) return line;

            if (update["response"] is JsonObject response) RepairResponse(response);
            if (update["item"] is JsonObject item) RepairItem(item);
            return $"{Data} {update.ToJsonString()}";
        }
    }
}
