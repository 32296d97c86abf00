using System.Collections.Concurrent;
using System.Text;
using AgentNet.Costs;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;

namespace AgentNet.Tasks.Costs;

/// <summary>Keeps the sums of what models have cost. They do not expire with their tasks.</summary>
internal sealed partial class CostStore(Database database)
{
    private const string StoredTurn = "costs-turn";

    // What forgotten people have used in this month, under their hashes. Otherwise they could reset their caps by being forgotten.
    private const string Forgotten = "forgotten";

    // The share of each person in the sums of labels, which is subtracted when the person is forgotten.
    private const string LabelOfPerson = "label of person";

    // The sums of each person for seven days, under the first of them. With many people, reading all days of a month would take a second.
    private const string WeekOfPerson = "week of person";
    private const int Week = 7;

    // PostgreSQL limits the size of a key.
    private const int MaxNameLength = 200;

    private static readonly SqlPart Columns = new("""
        costs(
            dimension, day, tenant, name, person, requests, input_tokens, cached_tokens, output_tokens, reasoning_tokens, cost,
            estimated_requests, unpriced_requests, unconfirmed_requests, unconfirmed_tokens, unconfirmed_cost)
        """);

    private static readonly SqlPart OrAdd = new("""
        ON CONFLICT (dimension, day, tenant, name, person) DO UPDATE SET
            requests = costs.requests + excluded.requests,
            input_tokens = costs.input_tokens + excluded.input_tokens,
            cached_tokens = costs.cached_tokens + excluded.cached_tokens,
            output_tokens = costs.output_tokens + excluded.output_tokens,
            reasoning_tokens = costs.reasoning_tokens + excluded.reasoning_tokens,
            cost = costs.cost + excluded.cost,
            estimated_requests = costs.estimated_requests + excluded.estimated_requests,
            unpriced_requests = costs.unpriced_requests + excluded.unpriced_requests,
            unconfirmed_requests = costs.unconfirmed_requests + excluded.unconfirmed_requests,
            unconfirmed_tokens = costs.unconfirmed_tokens + excluded.unconfirmed_tokens,
            unconfirmed_cost = costs.unconfirmed_cost + excluded.unconfirmed_cost
        """);

    private readonly ConcurrentDictionary<(int Day, string Tenant), CountedLabels> _labels = [];
    private long _labelsTurn;

    /// <summary>Returns the last turn of the coordinator whose costs are stored.</summary>
    public long GetStoredTurn() => long.Parse(database.Read(db => db.FindSetting(StoredTurn)) ?? "0");

    /// <summary>Adds changes to the sums, unless another coordinator has done so. Returns the last stored turn.</summary>
    public async Task<long> SaveAsync(IReadOnlyList<CostChange> changes, long afterTurn)
    {
        // Another coordinator may have added labels.
        if (afterTurn != _labelsTurn) _labels.Clear();
        foreach (var past in _labels.Keys.Where(key => key.Day < changes[^1].Use.Day - 1)) _labels.TryRemove(past, out _);

        var rows = new Dictionary<RowKey, long[]>();
        foreach (var change in changes)
        {
            var columns = CostSums.ColumnsOf(change.Use);
            foreach (var key in await FindRowsAsync(change.Use))
            {
                if (!rows.TryGetValue(key, out var sums)) rows[key] = sums = new long[CostSums.Count];
                for (var index = 0; index < sums.Length; index++) sums[index] += change.TakesBack ? -columns[index] : columns[index];
            }
        }

        var turn = changes[^1].Turn;
        Statement[] statements =
        [
            $"INSERT INTO settings(name, value) VALUES ({StoredTurn}, '0') ON CONFLICT DO NOTHING",
            Statement.MustChange($"UPDATE settings SET value = {turn.ToString()} WHERE name = {StoredTurn} AND value = {afterTurn.ToString()}"),
            .. rows.Select(row => Add(row.Key, row.Value)),
        ];
        return await database.WriteAsync(statements) > 0 ? _labelsTurn = turn : GetStoredTurn();
    }

    /// <summary>Deletes the rows that name a person. The sums of their tenant, and those by capability, model and version, stay.</summary>
    public Task ForgetAsync(string tenant, string person, CancellationToken cancellationToken)
    {
        var name = ToColumn(person, PersonId.MaxLength);
        Statement keep = $"""
            INSERT INTO {Columns}
            SELECT {Forgotten}, day, tenant, name, {PersonId.MarkOf(person)}, requests, input_tokens, cached_tokens, output_tokens, reasoning_tokens, cost,
                estimated_requests, unpriced_requests, unconfirmed_requests, unconfirmed_tokens, unconfirmed_cost
            FROM costs WHERE person = {name} AND person <> '' AND tenant = {tenant} AND dimension = {CostQuery.ByPerson} AND day >= {FirstOfThisMonth}
            {OrAdd}
            """;
        Statement subtract = $"""
            INSERT INTO {Columns}
            SELECT {CostQuery.ByLabel}, day, tenant, name, '', -requests, -input_tokens, -cached_tokens, -output_tokens, -reasoning_tokens, -cost,
                -estimated_requests, -unpriced_requests, -unconfirmed_requests, -unconfirmed_tokens, -unconfirmed_cost
            FROM costs WHERE person = {name} AND person <> '' AND tenant = {tenant} AND dimension = {LabelOfPerson}
            {OrAdd}
            """;
        Statement deleteLabels = $"""
            DELETE FROM costs WHERE dimension = {CostQuery.ByLabel} AND requests = 0 AND unconfirmed_requests = 0
                AND (day, tenant, name) IN (SELECT day, tenant, name FROM costs WHERE person = {name} AND person <> '' AND tenant = {tenant})
            """;
        Statement delete = $"DELETE FROM costs WHERE person = {name} AND person <> '' AND tenant = {tenant} AND dimension <> {Forgotten}";
        return database.WriteAsync([keep, subtract, deleteLabels, delete], cancellationToken);
    }

    /// <summary>Deletes the hashes of forgotten people once no cap needs them.</summary>
    public Task DeleteForgottenAsync(CancellationToken cancellationToken) =>
        database.WriteAsync([$"DELETE FROM costs WHERE dimension = {Forgotten} AND day < {FirstOfThisMonth}"], cancellationToken);

    private long FirstOfThisMonth => CostUnits.FirstOfMonth(CostUnits.DayOf(database.Clock.GetUtcNow().ToUnixTimeMilliseconds()));

    private static Statement Add(RowKey key, long[] sums) =>
        $"INSERT INTO {Columns} VALUES ({key.Dimension}, {key.Day}, {key.Tenant}, {key.Name}, {key.Person}, {sums}) {OrAdd}";

    /// <summary>Shortens a text, and replaces what PostgreSQL cannot store: U+0000 and unpaired surrogates.</summary>
    private static string ToColumn(string text, int maxLength = MaxNameLength) =>
        string.Concat(text[..Math.Min(text.Length, maxLength)].EnumerateRunes().Select(rune => rune.Value == 0 ? Rune.ReplacementChar : rune));

    private async ValueTask<HashSet<RowKey>> FindRowsAsync(ModelUse use)
    {
        var row = new RowKey(CostQuery.ByTenant, use.Day, use.Tenant, "", "");
        var person = ToColumn(use.Person, PersonId.MaxLength);
        HashSet<RowKey> rows =
        [
            row,
            row with { Dimension = use.IsForgotten ? Forgotten : CostQuery.ByPerson, Person = person },
            row with { Dimension = CostQuery.ByCapability, Name = ToColumn(use.Capability) },
            row with { Dimension = CostQuery.ByModel, Name = ToColumn(use.Step.What) },
            row with { Dimension = CostQuery.ByVersion, Name = ToColumn(use.Step.Version) },
        ];
        if (!use.IsForgotten) rows.Add(row with { Dimension = WeekOfPerson, Day = use.Day / Week * Week, Person = person });
        if (use.Labels.Count == 0) return rows;

        var counted = await GetLabelsAsync(row.Day, row.Tenant);
        foreach (var name in use.Labels.Select(label => counted.Admit(ToColumn(label))).OfType<string>())
        {
            rows.Add(row with { Dimension = CostQuery.ByLabel, Name = name });
            if (person != "") rows.Add(row with { Dimension = LabelOfPerson, Name = name, Person = person });
        }

        return rows;
    }

    private async ValueTask<CountedLabels> GetLabelsAsync(int day, string tenant)
    {
        if (_labels.TryGetValue((day, tenant), out var counted)) return counted;

        var stored = await database.ReadAsync(db => db.ReadListAsync<string>(
            $"SELECT name FROM costs WHERE dimension = {CostQuery.ByLabel} AND day = {day} AND tenant = {tenant}", CancellationToken.None));
        counted = new CountedLabels();
        foreach (var label in stored) counted.Admit(label);
        return _labels[(day, tenant)] = counted;
    }

    private readonly record struct RowKey(string Dimension, int Day, string Tenant, string Name, string Person);
}
