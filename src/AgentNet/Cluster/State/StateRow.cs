using LinqToDB.Mapping;

namespace AgentNet.State;

/// <summary>A durable field of the shared state.</summary>
[Table("state")]
internal sealed class StateRow
{
    [PrimaryKey, Column("id")] public string Id { get; init; } = "";
    [Column("content")] public byte[] Content { get; init; } = [];
}
