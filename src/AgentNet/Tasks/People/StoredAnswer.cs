using System.Text;
using AgentNet.Agents;
using AgentNet.Common.Compatibility;
using AgentNet.People;

namespace AgentNet.Tasks.People;

/// <summary>
/// An <see cref="Answer"/> whose text is the JSON of a <typeparamref name="T"/>. It reads that when it is read itself, so that an answer which no longer
/// fits the code holds the task, as any other result does.
/// </summary>
internal sealed class StoredAnswer<T>(string text, string? by = null)
{
    private readonly T _value = (T)AgentJson.Read(Encoding.UTF8.GetBytes(text), typeof(T))!;

    private static AnswerForm LenientForm => field ??= AnswerRules.CreateForm(typeof(T), requiresValues: false);

    private static AnswerForm StrictForm => field ??= AnswerRules.CreateForm(typeof(T), requiresValues: true);

    public string Text { get; } = text;

    public string? By => by;

    /// <exception cref="NotSupportedException">JSON cannot create the type.</exception>
    public static AnswerForm FormOf(AgentNetOptions options) => options.Has(Change.TypedAnswersAreStrict) ? StrictForm : LenientForm;

    public Answer<T> ToAnswer() => new(_value, by);
}
