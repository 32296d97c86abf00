using System.Text.Json.Nodes;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Protocols.Mcp;

/// <summary>Converts the outcome of a task to the result of a tool call.</summary>
internal sealed class ToolResults(TaskClient tasks)
{
    public async Task<CallToolResult> OfAsync(CapabilityFunction? function, TaskState state, Payload? result, Problem? problem, CancellationToken cancellationToken)
    {
        if (state != TaskState.Completed) return Error(problem ?? new Problem("cancelled", "The task was cancelled."));

        var content = await tasks.ReadAsync<JsonNode>(result, cancellationToken);
        return new CallToolResult
        {
            Content = ReadBlocks(content) ?? [new TextContentBlock { Text = content?.GetValueKind() == JsonValueKind.String ? content.GetValue<string>() : content?.ToJsonString(AgentJson.Options) ?? "Done." }],
            StructuredContent = function?.OutputSchema is null ? null : JsonSerializer.SerializeToElement(function.ToOutput(content)),
        };
    }

    /// <summary>Reads a result that consists of text and pictures, as tools of connected servers return them. Returns null for any other result.</summary>
    private static IList<ContentBlock>? ReadBlocks(JsonNode? content)
    {
        if (content is not JsonArray parts || !parts.All(part => part is JsonObject && $"{part["type"]}" is "text" or "image" or "audio" or "resource" or "resource_link")) return null;
        if (parts.All(part => $"{part!["type"]}" == "text")) return null;

        try
        {
            return parts.Deserialize<IList<ContentBlock>>(McpJsonUtilities.DefaultOptions);
        }
        catch (JsonException)
        {
            // The result only looks like content of MCP.
            return null;
        }
    }

    /// <summary>Returns an error that the model reads, so that it can correct its input or find another way.</summary>
    public static CallToolResult Error(Problem problem) => Error($"{problem.Message} ({problem.Code})");

    public static CallToolResult Error(string text) => new() { IsError = true, Content = [new TextContentBlock { Text = text }] };
}
