using System.Text;
using System.Text.Json.Serialization;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Requests;
using AgentNet.Durable;
using AgentNet.People;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>One answer of the model, with the results of its calls.</summary>
internal sealed class StepView(string id, string? member)
{
    private readonly StringBuilder _reasoning = new();
    private readonly StringBuilder _text = new();

    public string Id => id;

    /// <summary>The member of a team that speaks.</summary>
    public string? Member => member;

    public string Reasoning => _reasoning.ToString();

    public string Text => _text.ToString();

    public List<FileView> Files { get; } = [];

    public List<SourceView> Sources { get; } = [];

    public List<CallView> Calls { get; } = [];

    public void AddReasoning(string text) => _reasoning.Append(text);

    public void AddText(string text) => _text.Append(text);
}

/// <param name="Id">Unique in the thread. The ids of some models repeat in each answer, which clients take for the same call.</param>
internal sealed record CallView(string Id, string Name, JsonElement Arguments, [property: JsonIgnore] string ModelId, [property: JsonIgnore] string? Member)
{
    public JsonElement Arguments { get; set; } = Arguments;

    /// <summary>The arguments of the model, if a person has changed them.</summary>
    public JsonElement? Proposed { get; set; }

    public ToolCallState State { get; set; }

    public JsonElement? Result { get; set; }

    /// <summary>True if the call has not run because its approval has expired, and otherwise null.</summary>
    public bool? IsExpired =>
        State is ToolCallState.Denied or ToolCallState.Failed && Error!.EndsWith(StoredVerdict.Expired, StringComparison.Ordinal) ? true : null;

    /// <summary>The pictures and documents of the result. Null if it has none.</summary>
    public List<FileView>? Files { get; set; }

    /// <summary>The result for protocols that have no other field for its files.</summary>
    [JsonIgnore]
    public JsonElement? Output => Files is null ? Result : JsonSerializer.SerializeToElement(new { text = Result, Files }, GatewayJson.Options);

    /// <summary>Says why the call has no result that counts.</summary>
    [JsonIgnore]
    public string? Error => State switch
    {
        ToolCallState.Failed or ToolCallState.Denied => Result!.Value.AsText() ?? $"{Result}",
        ToolCallState.Undone => "This call was undone.",
        ToolCallState.Interrupted => "The answer ended before this call had a result.",
        _ => null,
    };
}

internal sealed record ErrorView(string Code, string Message)
{
    public Problem ToProblem() => new(Code, Message);
}

internal sealed record FileView(string Url, string MediaType, string? Name);

internal sealed record MessageView(string Id, string Text, IReadOnlyList<FileView> Files);

/// <param name="CallId">The call that waits for the answer.</param>
/// <param name="Schema">The JSON Schema of a typed answer.</param>
internal sealed record QuestionView(
    string Id, string Text, IReadOnlyList<string>? Choices, bool IsApproval, string? CallId, DateTimeOffset? AnswerUntil, JsonElement? Schema)
{
    public ApprovalEdit? Edit { get; init; }

    public Uri? Link { get; init; }

    public static QuestionView Of(OpenQuestion question, CallView? call) =>
        new(question.Id, question.Text, question.Choices, question.IsApproval, call?.Id, question.AnswerUntil, question.Schema)
        {
            Edit = question.Edit,
            Link = question.Link,
        };
}
