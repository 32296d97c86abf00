using System.Text.Json.Serialization;
using AgentNet.Messages;

namespace AgentNet.People;

/// <summary>The users who see a question and can answer it. Clients with keys see all questions.</summary>
[JsonConverter(typeof(AsText))]
public sealed partial record Addressee
{
    private const int MaxRoleLength = 200;

    private readonly string _text;

    private Addressee(string text) => _text = text;

    /// <summary>The user to whom the task belongs.</summary>
    public static Addressee Person { get; } = new(TaskRequest.ToPerson);

    /// <summary>The users of the task's tenant who have a role, except the user to whom the task belongs.</summary>
    public static Addressee Role(string name) => !string.IsNullOrWhiteSpace(name) && name.Length <= MaxRoleLength && !name.Any(char.IsControl)
        ? new(TaskRequest.ToRole + name)
        : throw new ArgumentException($"The name of a role has 1 to {MaxRoleLength} characters, such as \"staff\".", nameof(name));

    /// <summary>Returns "person", or a role as "role:staff".</summary>
    public override string ToString() => _text;

    internal static Addressee? Read(string text) => text == "" ? null : new(text);

    /// <summary>Writes an addressee as in <see cref="ToString"/>.</summary>
    internal sealed class AsText : JsonConverter<Addressee>
    {
        public override Addressee? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Addressee.Read(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Addressee value, JsonSerializerOptions options) => writer.WriteStringValue(value._text);
    }
}
