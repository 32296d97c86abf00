using System.Text.Json.Serialization;
using LinqToDB.Data;

namespace AgentNet.Storage.Moving;

/// <summary>The setting that keeps nodes from using an unfinished copy of a store, or the copy that a move has left behind.</summary>
/// <param name="MoveId">The same in the source and the target of one move.</param>
/// <param name="OtherPlace">The source or the target of the move, for people.</param>
/// <param name="Format">The format of the data. The setting "format" has it only while nodes may use the store.</param>
internal sealed record MoveMark(
    [property: JsonConverter(typeof(JsonStringEnumConverter<MoveState>))] MoveState State,
    string MoveId,
    string StoreId,
    string OtherPlace,
    int Format)
{
    public const string Setting = "move";

    // Earlier releases do not know the mark, but refuse a format that is newer than theirs.
    private const int ClosedFormat = 9999;

    public static MoveMark? Parse(string? stored) => stored is null ? null : JsonSerializer.Deserialize<MoveMark>(stored);

    public static MoveMark? Find(DataConnection db) => Parse(db.FindSetting(Setting));

    public Statement[] Save() =>
    [
        StoredSettings.Save(Setting, JsonSerializer.Serialize(this)),
        StoredSettings.Save("format", $"{(State == MoveState.Arrived ? Format : ClosedFormat)}"),
    ];

    public Statement[] Remove() => [$"DELETE FROM settings WHERE name = {Setting}", StoredSettings.Save("format", $"{Format}")];

    /// <exception cref="AgentNetException">Nodes must not use this copy of the store.</exception>
    public void ThrowIfClosed()
    {
        if (State == MoveState.Left)
        {
            throw new AgentNetException(
                "store-moved",
                $"This store has moved to {OtherPlace}, and this copy is outdated. Name the new place in AgentNet:Database or AgentNet:DataFolder.");
        }

        if (State == MoveState.Arriving)
        {
            throw new AgentNetException(
                "store-incomplete",
                $"This store is an unfinished copy of {OtherPlace}. Let `agentnet move` or `agentnet restore` finish, or run the same command again.");
        }
    }
}
