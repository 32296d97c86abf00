using System.Text.Json.Serialization;
using AgentNet.Messages;

namespace AgentNet.People;

/// <summary>The people who see a question and can answer it. Clients with keys see all questions.</summary>
[JsonConverter(typeof(AsText))]
public sealed record Addressee
{
    private const int MaxRoleLength = 200;

    private readonly string _text;

    private Addressee(string text) => _text = text;

    /// <summary>The person to whom the task belongs.</summary>
    public static Addressee Person { get; } = new(TaskRequest.ToPerson);

    /// <summary>The people of the task's tenant who have a role, except the person to whom the task belongs.</summary>
    public static Addressee Role(string name) => !string.IsNullOrWhiteSpace(name) && name.Length <= MaxRoleLength && !name.Any(char.IsControl)
        ? new(TaskRequest.ToRole + name)
        : throw new ArgumentException($"The name of a role has 1 to {MaxRoleLength} characters, such as \"staff\".", nameof(name));

    /// <summary>Returns "person", or a role as "role:staff".</summary>
    public override string ToString() => _text;

    /// <summary>Returns the approvers of a call, in order and without those whose approval another one makes needless.</summary>
    /// <param name="wanted">Null stands for clients with keys, who can answer all questions.</param>
    /// <param name="approved">Those who have approved the call already.</param>
    internal static Addressee?[] Reduce(IReadOnlyList<Addressee?> wanted, params Addressee?[] approved) =>
        [.. wanted.Distinct().Where(one => !approved.Concat(wanted.Where(other => other != one)).Any(other => Covers(other, one)))];

    internal static Addressee? Read(string text) => text == "" ? null : new(text);

    // One role cannot approve for another.
    private static bool Covers(Addressee? one, Addressee? other) => one is null || one == other || other == Person;

    /// <summary>Writes an addressee as in <see cref="ToString"/>.</summary>
    internal sealed class AsText : JsonConverter<Addressee>
    {
        public override Addressee? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Addressee.Read(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Addressee value, JsonSerializerOptions options) => writer.WriteStringValue(value._text);
    }
}
