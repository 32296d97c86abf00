using AgentNet.Storage;
using LinqToDB.Mapping;

namespace AgentNet.Tasks.Store;

/// <summary>The end of an approval's question. Its name and its content are sealed, and can be erased without the rest.</summary>
[Table("decisions")]
internal sealed class DecisionRow
{
    public const string Approved = "approved", Denied = "denied", Expired = "expired";

    [PrimaryKey, Column("number")] public long Number { get; init; }
    [Column("question", CanBeNull = false)] public string Question { get; init; } = "";
    [Column("at")] public long At { get; init; }
    [Column("tenant", CanBeNull = false)] public string Tenant { get; init; } = "";
    [Column("addressee", CanBeNull = false)] public string Addressee { get; init; } = "";
    [Column("outcome", CanBeNull = false)] public string Outcome { get; init; } = "";
    [Column("tool", CanBeNull = false)] public string Tool { get; init; } = "";
    [Column("call_hash", CanBeNull = false)] public string CallHash { get; init; } = "";

    /// <summary>The mark of the person whose task has asked.</summary>
    [Column("requester", CanBeNull = false)] public string Requester { get; init; } = "";

    /// <summary>The mark of the person who has answered, or of the name that a client has given.</summary>
    [Column("approver", CanBeNull = false)] public string Approver { get; init; } = "";
    [Column("approver_name")] public byte[] ApproverName { get; init; } = [];
    [Column("content")] public byte[] Content { get; init; } = [];

    public string? ReadApproverName() => Read<string>(ApproverName);

    public Details? ReadContent() => Read<Details>(Content);

    public Statement Insert(long number) =>
        $"""
        INSERT INTO decisions(number, question, at, tenant, addressee, outcome, tool, call_hash, requester, approver, approver_name, has_content, content)
        VALUES ({number}, {Question}, {At}, {Tenant}, {Addressee}, {Outcome}, {Tool}, {CallHash}, {Requester}, {Approver}, {ApproverName}, 1, {Content})
        ON CONFLICT DO NOTHING
        """;

    private T? Read<T>(byte[] stored) => stored is [] ? default : JsonSerializer.Deserialize<T>(PayloadStore.Open(Question, stored));

    internal sealed record Details(string Text, string? Person, string? Reason, JsonElement? Arguments, string[] Edited);
}
