using LinqToDB.Mapping;

namespace AgentNet.Registry;

/// <summary>The descriptor of one version of an agent, under the hash that the registry contains.</summary>
[Table("descriptors")]
internal sealed class DescriptorRow
{
    [PrimaryKey, Column("hash")] public string Hash { get; init; } = "";
    [Column("content")] public byte[] Content { get; init; } = [];
}
