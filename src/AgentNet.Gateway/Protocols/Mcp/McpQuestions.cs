using System.Text.Json.Nodes;
using AgentNet.People;
using AgentNet.Tasks.People;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Protocols.Mcp;

/// <summary>Passes the questions that agents ask during a task to the person who uses the client.</summary>
internal sealed class McpQuestions(InboxClient inbox)
{
    private const string Answer = "answer";
    private const string Reason = "reason";

    // A function may have a parameter that is called "answer" or "reason".
    private const string ArgumentPrefix = "arguments.";

    /// <summary>Whether the client can show questions, which are forms. A client that can only open web pages cannot. One that names neither supports forms.</summary>
    public static bool CanBeAskedBy(JsonRpcRequest request) => request.Context?.ClientCapabilities?.Elicitation is { } ways && (ways.Form is not null || ways.Url is null);

    /// <summary>Returns the open questions of a task and its sub-tasks. They are in the inbox too, and the first answer counts.</summary>
    public async Task<JsonObject> GetAsync(string taskId, CancellationToken cancellationToken) => new(
        from question in await inbox.GetAsync(taskId, cancellationToken)
        select KeyValuePair.Create(question.Id, JsonSerializer.SerializeToNode(ToRequest(question), McpJsonUtilities.DefaultOptions)));

    /// <summary>Answers questions. A question that the person has declined stays open for others.</summary>
    public async Task AnswerAsync(string taskId, JsonObject responses, string? by, CancellationToken cancellationToken)
    {
        foreach (var question in await inbox.GetAsync(taskId, cancellationToken))
        {
            if (responses[question.Id] is not JsonObject response || response["action"]?.ToString() != "accept") continue;

            var content = response["content"] as JsonObject ?? [];
            var text = AnswerForm.Of(question.Schema) is { Single: null } form
                ? form.Join(content.Where(field => field.Value is not null).Select(field => (field.Key, $"{field.Value}"))).ToJsonString()
                : $"{content[Answer]}";
            if (question.IsApproval) text = ApprovalForm.TextOf(text, ApprovalForm.Join(question.Edit, EditsOf(content)), $"{content[Reason]}");
            await inbox.AnswerAsync(question.Id, text, by, cancellationToken);
        }
    }

    /// <summary>Any further field counts as an edit, so that none is lost.</summary>
    private static IEnumerable<(string Name, string Text)> EditsOf(JsonObject content) =>
        from field in content
        where field.Key is not (Answer or Reason) && $"{field.Value}" != ""
        select (field.Key.StartsWith(ArgumentPrefix, StringComparison.Ordinal) ? field.Key[ArgumentPrefix.Length..] : field.Key, $"{field.Value}");

    private static IEnumerable<AnswerField> ApprovalFieldsOf(ApprovalEdit? edit)
    {
        foreach (var field in edit?.Fields ?? [])
        {
            var current = edit!.Arguments.TryGetProperty(field.Name, out var value) ? $"Fill it in to replace {value.GetRawText()}." : "";
            yield return field with { Name = ArgumentPrefix + field.Name, Description = $"{field.Description} {current}" };
        }

        yield return new AnswerField(Reason, "string", "", IsRequired: false, "Why, if you want to say it.", []);
    }

    private static InputRequest ToRequest(OpenQuestion question)
    {
        var fields = AnswerForm.Of(question.Schema)?.Fields ?? [new AnswerField("", "string", "", IsRequired: true, "", question.Choices ?? [])];
        if (question.IsApproval) fields = [.. fields, .. ApprovalFieldsOf(question.Edit)];
        return InputRequest.ForElicitation(new ElicitRequestParams
        {
            Mode = "form",
            Message = question.Text,
            RequestedSchema = new()
            {
                Properties = fields.ToDictionary(NameOf, ToSchema),
                Required = [.. fields.Where(field => field.IsRequired).Select(NameOf)],
            },
        });

        static string NameOf(AnswerField field) => field.Name == "" ? Answer : field.Name;
    }

    /// <summary>The forms of MCP are flat, so a list or a record inside the answer is a text with JSON.</summary>
    private static ElicitRequestParams.PrimitiveSchemaDefinition ToSchema(AnswerField field)
    {
        ElicitRequestParams.PrimitiveSchemaDefinition schema = field switch
        {
            { Choices: [_, ..] choices } => new ElicitRequestParams.UntitledSingleSelectEnumSchema { Enum = [.. choices] },
            { Type: "boolean" } => new ElicitRequestParams.BooleanSchema(),
            { Type: "number" or "integer" } => new ElicitRequestParams.NumberSchema { Type = field.Type },
            _ => new ElicitRequestParams.StringSchema(),
        };
        var needsAdvice = schema is ElicitRequestParams.StringSchema && field is not { Type: "string", Format: "" };
        schema.Description = $"{field.Description} {(needsAdvice ? $"({field.Takes})" : "")}".Trim() is { Length: > 0 } text ? text : null;
        return schema;
    }
}
