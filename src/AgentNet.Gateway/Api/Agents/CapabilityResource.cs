using System.Text;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Agents;

/// <summary>A capability of an agent. A schema that allows everything is left out.</summary>
/// <param name="Path">The path at which a service accepts tasks for it; by default the name of the capability. Only in requests that register a service.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CapabilityResource(string Name, string? Description, RawJson? InputSchema, RawJson? OutputSchema, string? Path = null)
{
    /// <summary>The resources that each task needs on its node, such as gpu=1.</summary>
    public IReadOnlyList<string>? Needs { get; init; }

    /// <summary>True if it reads what outsiders can write, such as mail. Its tasks and their callers are then marked.</summary>
    public bool? Untrusted { get; init; }

    public static CapabilityResource Of(Capability capability) => new(
        capability.Name, capability.Description.OrNull(), SchemaOf(capability.InputSchema), SchemaOf(capability.OutputSchema))
    {
        Needs = capability.Needs.Count == 0 ? null : capability.Needs, Untrusted = capability.IsUntrusted ? true : null,
    };

    private static RawJson? SchemaOf(string text) => text == "" ? null : new RawJson(Encoding.UTF8.GetBytes(text));
}
