using System.Text.Json.Serialization;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;

namespace AgentNet.Tasks.People;

/// <summary>The input of a <see cref="Question"/>, with its edit or link. Its content type tells it from those that clients and models write.</summary>
/// <param name="Edit">Has all arguments of the call, so that one which a client merely repeats does not count as changed.</param>
internal sealed record EditableQuestion(string Text, IReadOnlyList<string>? Choices = null, ApprovalEdit? Edit = null)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Uri? Link { get; init; }

    public static bool Is(Payload? input) => input?.ContentType == TaskAdmission.EditableQuestionType;

    /// <summary>Leaves out the other arguments, which a chat may hide.</summary>
    public ApprovalEdit? ShowEdit() => Edit is null ? null : Edit with
    {
        Arguments = JsonSerializer.SerializeToElement(
            Edit.Arguments.EnumerateObject().Where(argument => Edit.Allows(argument.Name)).ToDictionary(argument => argument.Name, argument => argument.Value)),
    };

    public Payload ToPayload() => PayloadStore.ToInline(JsonSerializer.SerializeToUtf8Bytes(this, AgentJson.Options), TaskAdmission.EditableQuestionType);
}
