using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.People;

/// <summary>A question to a person. It is a task that no agent gets, and waits in the inbox until a person answers.</summary>
/// <param name="Choices">The allowed answers; null allows any.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Question(string Text, IReadOnlyList<string>? Choices = null)
{
    public const string Capability = OpenTask.QuestionCapability;

    /// <summary>The choices of an approval.</summary>
    internal const string Yes = "yes", No = "no";

    /// <summary>The description that language models get, and the schemas of question and answer.</summary>
    public static Capability Offer { get; } = new()
    {
        Name = Capability,
        Description = "Asks a person and waits for the answer, which may take days. Ask only what you cannot find out yourself.",
        InputSchema = PayloadSchema.Of(typeof(Question)).Text,
        OutputSchema = PayloadSchema.Of(typeof(Answer)).Text,
    };
}
