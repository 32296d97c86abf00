using System.Globalization;
using AgentNet.Balancing;
using AgentNet.Resources;
using AgentNet.Sealing;
using AgentNet.Storage;
using AgentNet.Zones;

namespace AgentNet;

/// <summary>The id of a node's process, not only of its address. A restarted process is another node, so the others know that its earlier work is lost.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeId
{
    /// <summary>The node of workers, which run outside of all nodes.</summary>
    public const string Outside = AgentBalancer.OutsideOfNodes;

    private const string RolePrefix = "node-";
    private const string FormatPrefix = "agentnet-format-";
    private const string ServicePrefix = "agentnet-service-";
    private const string LocationPrefix = " [in ";

    public static string Of(UniqueAddress node) => $"{node.Address.Host}:{node.Address.Port}#{node.Uid}";

    /// <summary>The cluster role by which other members know the name of a node.</summary>
    public static string RoleOf(string name) => RolePrefix + name;

    /// <summary>
    /// The same role for a node with a location and resources: "node-n1 [in eu/a] (gpu=2 cpu=8)". Earlier versions show what they do not know as part of
    /// the name. They would take a further role for the name of a service.
    /// </summary>
    internal static string RoleOf(string name, Location location, IReadOnlyList<ResourceAmount> resources) =>
        RoleOf(name) + (location == Location.Unknown ? "" : $"{LocationPrefix}{location}]") + (resources.Count == 0 ? "" : $" ({string.Join(' ', resources)})");

    /// <summary>The cluster role that tells other nodes what this build understands.</summary>
    public static string FormatRole { get; } = $"{FormatPrefix}{Formats.Newest}";

    /// <summary>
    /// The same role for nodes with <see cref="SealOptions.Keys"/>. Earlier versions read any role with this prefix as the number of a format, so it
    /// is the number with a leading zero.
    /// </summary>
    public static string FormatRoleWithSealKeys { get; } = $"{FormatPrefix}0{Formats.Newest}";

    /// <summary>The format that a member understands. The first builds have no such role.</summary>
    public static int FormatOf(Member member) =>
        member.Roles.FirstOrDefault(role => role.StartsWith(FormatPrefix, StringComparison.Ordinal)) is { } role
            ? int.Parse(role[FormatPrefix.Length..], CultureInfo.InvariantCulture)
            : 1;

    /// <summary>Whether a member can read encrypted payloads.</summary>
    public static bool HasSealKeys(Member member) => member.Roles.Any(role => role.StartsWith($"{FormatPrefix}0", StringComparison.Ordinal));

    /// <summary>The program that a member runs.</summary>
    public static string ServiceOf(Member member) =>
        member.Roles.FirstOrDefault(role => role.StartsWith(ServicePrefix, StringComparison.Ordinal))?[ServicePrefix.Length..]
        ?? member.Roles.FirstOrDefault(role =>
            !role.StartsWith(RolePrefix, StringComparison.Ordinal) && !role.StartsWith(FormatPrefix, StringComparison.Ordinal))
        ?? "";

    /// <summary>Names the program on a node that also has roles of the application. Earlier versions would misread it, so no other node has it.</summary>
    internal static string ServiceRoleOf(string service) => ServicePrefix + service;

    internal static bool IsReserved(string role) => role.StartsWith(RolePrefix, StringComparison.Ordinal) || role.StartsWith("agentnet-", StringComparison.Ordinal);

    /// <summary>The name of a member, or its address if it has none.</summary>
    public static string NameOf(Member member) => SplitLocation(ReadRole(member).Name).Name ?? member.Address.ToString();

    /// <summary>What a member has for tasks that need it.</summary>
    public static IReadOnlyList<ResourceAmount> ResourcesOf(Member member) => ReadRole(member).Resources;

    internal static Location LocationOf(Member member) => SplitLocation(ReadRole(member).Name).Location;

    private static (string? Name, Location Location) SplitLocation(string? text) =>
        text is [.., ']'] && text.LastIndexOf(LocationPrefix, StringComparison.Ordinal) is >= 0 and var end
            ? (text[..end], Location.Parse(text[(end + LocationPrefix.Length)..^1]))
            : (text, Location.Unknown);

    private static (string? Name, IReadOnlyList<ResourceAmount> Resources) ReadRole(Member member)
    {
        var name = member.Roles.FirstOrDefault(role => role.StartsWith(RolePrefix, StringComparison.Ordinal))?[RolePrefix.Length..];
        if (name is null || !name.EndsWith(')') || name.LastIndexOf(" (", StringComparison.Ordinal) is not (> 0 and var end)) return (name, []);

        // The name itself may end with a word in parentheses.
        var resources = ResourceAmount.ReadAll(name[(end + 2)..^1].Split(' '));
        return resources.Count == 0 ? (name, []) : (name[..end], resources);
    }
}
