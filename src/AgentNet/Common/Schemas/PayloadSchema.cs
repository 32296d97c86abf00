using System.Reflection;
using AgentNet.Common.Schemas;

namespace AgentNet.Agents;

/// <summary>A JSON Schema that inputs or results must fit.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PayloadSchema
{
    public static readonly PayloadSchema Any = new("");

    private readonly QuickSchema? _quick;
    private CompleteSchema? _complete;

    public PayloadSchema(string text)
        : this(text, isTrusted: false)
    {
    }

    /// <param name="isTrusted">Whether the schema was generated from a type, or was checked when its agent registered.</param>
    internal PayloadSchema(string text, bool isTrusted)
    {
        Text = text;
        if (text == "") return;

        // Reports an invalid schema now. A trusted one with only common keywords is valid, so a node loads the evaluator only when a value needs it.
        _quick = QuickSchema.Of(text);
        if (!isTrusted || _quick is null) _complete = new CompleteSchema(text);
    }

    /// <summary>The schema as JSON; empty when everything fits.</summary>
    public string Text { get; }

    public static PayloadSchema Of(Type type) => Of(type, declared: null);

    /// <param name="declared">The parameter that takes the value, or the return parameter of a method.</param>
    internal static PayloadSchema Of(Type type, ParameterInfo? declared) =>
        TypeSchema.Of(type, declared) is JsonObject { Count: > 0 } schema ? new PayloadSchema(schema.ToJsonString(), isTrusted: true) : Any;

    /// <summary>Returns where and how the JSON violates the schema, or null when it fits.</summary>
    public string? FindViolation(ReadOnlyMemory<byte> json) => FindViolation(json, []);

    /// <summary>Checks an input with references to results of other tasks. Returns only violations that no such result can resolve.</summary>
    internal string? FindViolation(ReadOnlyMemory<byte> json, IReadOnlyList<InputReference> references) =>
        Text == "" || _quick?.Accepts(json.Span) == true
            ? null
            : (_complete ??= new CompleteSchema(Text)).FindViolation(json, [.. references.Select(reference => reference.Place)]);
}
