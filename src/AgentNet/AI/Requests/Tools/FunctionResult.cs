using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Inspection;
using AgentNet.Durable.Warnings;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Converts the result of a function to its stored form and back, so that the model reads the same the first time and in a replay.</summary>
internal static class FunctionResult
{
    private const string Text = "text";
    private const string Content = "content";
    private const string Contents = "contents";
    private const string McpTool = "ModelContextProtocol.Client.McpClientTool, ModelContextProtocol.Core";

    public static FunctionOutcome Write(object? result, ModelCall call) =>
        TryWrite(result, call.Content.Name) is not { } json ? new FunctionOutcome(JsonSerializer.SerializeToElement($"{result}"))
        : new FunctionOutcome(json)
        {
            Type = call.Policy.LeadsCalls ? null : result switch { string => Text, AIContent => Content, IEnumerable<AIContent> => Contents, _ => null },
        };

    public static object? Read(FunctionOutcome outcome, ModelCall call) => (outcome.Result.ValueKind, outcome.Type) switch
    {
        (JsonValueKind.Null, _) => null,
        (JsonValueKind.String, var type) when call.Policy.LeadsCalls || type == Text => outcome.Result.GetString(),
        (_, Content) => outcome.Result.Deserialize<AIContent>(ChatInput.Json),
        (_, Contents) => outcome.Result.Deserialize<List<AIContent>>(ChatInput.Json),
        _ => outcome.Result,
    };

    /// <summary>Returns null, with a warning, for a value that has no JSON. Its function has had its effect, so it must not fail for that.</summary>
    public static JsonElement? TryWrite(object? value, string name)
    {
        try
        {
            return JsonSerializer.SerializeToElement(value, value is IEnumerable<AIContent> ? typeof(IEnumerable<AIContent>) : typeof(object), ChatInput.Json);
        }
        catch (Exception wrong) when (wrong is JsonException or NotSupportedException or ArgumentException or InvalidOperationException)
        {
            TaskContext.Current!.TaskHistory.Advise(CodeWarnings.ResultUnreadable(name, $"it cannot be stored. {wrong.Message}"));
            return null;
        }
    }

    /// <summary>Returns what the model reads about a file for the person. A tool of an MCP server means its file for the model too.</summary>
    public static object Describe(HostedFileContent file, AIFunction function)
    {
        var note = MessageFiles.Describe(file, "was given to the user");
        return Type.GetType(McpTool) is { } tool && function.GetService(tool) is not null ? ToolResult.Write([note, file]) : note.Text;
    }

    /// <summary>Returns the stored file to which a result refers, or null.</summary>
    public static HostedFileContent? FindFile(object? result) =>
        result is JsonElement { ValueKind: JsonValueKind.Object } json && json.TextOf("fileId") is { } id && MessageFiles.IsId(id)
            ? new HostedFileContent(id) { MediaType = json.TextOf("mediaType"), Name = json.TextOf("name") }
            : null;
}
