using System.Text;
using AgentNet.Agents;

namespace AgentNet.People;

/// <summary>
/// An <see cref="Answer"/> whose text is the JSON of a <typeparamref name="T"/>. It reads that when it is read itself, so that an answer which no longer
/// fits the code holds the task, as any other result does.
/// </summary>
internal sealed class StoredAnswer<T>(string text, string? by = null)
{
    private static (string, IReadOnlyList<string>?)? _form;

    private readonly T _value = (T)AgentJson.Read(Encoding.UTF8.GetBytes(text), typeof(T))!;

    /// <summary>The JSON Schema of the answer, and its choices if it is a bool or an enum.</summary>
    /// <exception cref="NotSupportedException">JSON cannot create the type.</exception>
    public static (string Schema, IReadOnlyList<string>? Choices) Form => _form ??= CreateForm();

    public string Text { get; } = text;

    public string? By => by;

    public Answer<T> ToAnswer() => new(_value, by);

    private static (string, IReadOnlyList<string>?) CreateForm()
    {
        var schema = PayloadSchema.Of(typeof(T)).Text is { Length: > 0 } known ? known : "{}";
        return (schema, new AnswerForm(schema).Choices);
    }
}
