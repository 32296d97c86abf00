using AgentNet.Costs;
using AgentNet.People;
using AgentNet.Storage;

namespace AgentNet.Tasks.Costs;

/// <summary>Reads what counts towards caps.</summary>
internal sealed partial class CostStore
{
    /// <summary>Returns what each person, or else each tenant, has used from a day on.</summary>
    public List<StoredUse> ReadUses(bool ofPeople, int firstDay)
    {
        string[] dimensions = ofPeople ? [CostQuery.ByPerson, Forgotten] : [CostQuery.ByTenant];
        return database.Read(db => db.ReadList(
            row => row.GetString(0) == Forgotten
                ? new StoredUse(row.GetString(1), "", row.GetString(2), (long)row.GetDouble(3), (long)row.GetDouble(4))
                : new StoredUse(row.GetString(1), row.GetString(2), PersonId.MarkOf(row.GetString(2)), (long)row.GetDouble(3), (long)row.GetDouble(4)),
            $"""
            SELECT dimension, tenant, person,
                SUM(CAST(input_tokens + output_tokens + unconfirmed_tokens AS DOUBLE PRECISION)), SUM(CAST(cost + unconfirmed_cost AS DOUBLE PRECISION))
            FROM costs WHERE dimension IN ({dimensions}) AND day >= {firstDay} GROUP BY dimension, tenant, person
            """));
    }
}
