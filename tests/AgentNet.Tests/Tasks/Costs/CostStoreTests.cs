using AgentNet.Costs;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks.Costs;
using AgentNet.Tests.Storage;

namespace AgentNet.Tests.Costs;

public sealed class CostStoreTests : IDisposable
{
    private static readonly DateOnly Today = DateOnly.FromDateTime(DateTime.UtcNow);

    private readonly StoreFolder _folder = new();
    private readonly Database _database;
    private readonly CostStore _costs;

    public CostStoreTests()
    {
        _database = _folder.CreateStore();
        _costs = new CostStore(_database);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Two_coordinators_add_the_same_changes_once()
    {
        CostChange[] changes = [Use("acme~a", "ada", 0.1), Use("acme~b", "ada", 0.2), Use("other~c", "ada", 1)];

        (await _costs.SaveAsync(changes, afterTurn: 0)).ShouldBe(1);
        (await new CostStore(_database).SaveAsync(changes, afterTurn: 0)).ShouldBe(1);

        (await ReadAsync(Query("person"))).ShouldBe(["other ada 1", "acme ada 0.3"]);
        (await ReadAsync(Query("model") with { Tenant = "acme" })).ShouldBe(["small 0.3"]);
        (await ReadAsync(Query("tenant") with { Limit = 1 })).ShouldBe(["other 1", "rest 0.3"]);
        (await ReadAsync(Query("version") with { LastDay = Today.AddDays(-1) })).ShouldBeEmpty();
    }

    [Fact]
    public async Task Each_period_has_exactly_its_days()
    {
        var changes = Enumerable.Range(0, 20).Select(_ => Use("a", "ada", 1)).ToList();
        foreach (var (age, change) in changes.Index()) change.Use.Day -= age;
        await _costs.SaveAsync(changes, afterTurn: 0);

        for (var oldest = 0; oldest < 16; oldest++)
            for (var newest = 0; newest <= Math.Min(oldest, 7); newest++)
                (await ReadAsync(new CostQuery("person", Today.AddDays(-oldest), Today.AddDays(-newest)))).ShouldBe([$"ada {oldest - newest + 1}"]);
    }

    [Fact]
    public async Task A_forgotten_person_leaves_the_totals_and_neither_id_nor_labels()
    {
        await _costs.SaveAsync(
            [Use("acme~a", "ada", 1, "team=health", "team=shop"), Use("acme~b", "bob", 2, "team=shop"), Use("other~c", "ada", 4)], afterTurn: 0);

        await _costs.ForgetAsync("acme", "ada", CancellationToken.None);

        (await ReadAsync(Query("person"))).ShouldBe(["other ada 4", "acme bob 2", "rest 1"]);
        (await ReadAsync(Query("label"))).ShouldBe(["team=shop 2"]);
        (await ReadAsync(Query("tenant"))).ShouldBe(["other 4", "acme 3"]);
    }

    [Fact]
    public async Task A_new_coordinator_finds_what_tenants_and_people_have_used_also_if_they_are_forgotten()
    {
        await _costs.SaveAsync([Use("acme~a", "ada", 1), Use("acme~b", "bob", 2)], afterTurn: 0);
        await _costs.ForgetAsync("acme", "ada", CancellationToken.None);

        _costs.ReadUses(ofPeople: true, CostUnits.DayOf(Today)).ShouldBe(
            [new("acme", "", PersonId.MarkOf("ada"), 10, 1_000_000_000), new("acme", "bob", PersonId.MarkOf("bob"), 10, 2_000_000_000)], ignoreOrder: true);
        _costs.ReadUses(ofPeople: false, CostUnits.DayOf(Today)).ShouldHaveSingleItem().Tokens.ShouldBe(20);
        _costs.ReadUses(ofPeople: false, CostUnits.DayOf(Today) + 1).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_label_with_many_values_gets_a_limited_number_of_rows_also_from_the_next_coordinator()
    {
        await _costs.SaveAsync([.. Enumerable.Range(0, CountedLabels.MaxValues + 5).Select(number => Use("a", "", 1, $"order={number}", "orders=all"))], 0);
        await new CostStore(_database).SaveAsync([new CostChange(Use("a", "", 1, "order=new")) { Turn = 2 }], afterTurn: 1);

        var rows = await ReadAsync(Query("label") with { Label = "order", Limit = 1000 });

        (rows.Count, rows[0]).ShouldBe((CountedLabels.MaxValues + 1, "order=(other) 6"));
    }

    [Fact]
    public async Task Texts_and_numbers_that_a_database_refuses_do_not_stop_the_sums()
    {
        await _costs.SaveAsync([Use("a", "o'hara", double.NaN, "a=\0'; --", new string('语', 5000)), Use("b", "", 1e300)], afterTurn: 0);

        (await _costs.ReadAsync(Query("label"))).Total.Requests.ShouldBe(2);
    }

    [Fact]
    public async Task A_person_has_each_of_their_requests_once_and_none_of_another_tenant()
    {
        CostChange[] changes = [Use("acme~a", "ada", 1, "shop=north"), Use("acme~b", "ada", 2), Use("c", "ada", 4), Use("acme~d", "bob", 8)];
        await _costs.SaveAsync(changes, afterTurn: 0);

        var report = await _costs.ReadPersonAsync("acme", "ada", Today.AddDays(-7), Today, CancellationToken.None);

        (report.Total.Requests, report.Total.Cost, report.Days.Single().Day).ShouldBe((2, 3, Today));
    }

    private static CostQuery Query(string by) => new(by, Today.AddDays(-7), Today);

    private static CostChange Use(string taskId, string person, double cost, params string[] labels) => new()
    {
        Turn = 1,
        Use = new ModelUse
        {
            TaskId = taskId, Person = person, Day = CostUnits.DayOf(Today), Capability = "chat", Labels = { labels },
            Step = new TaskStep { What = "small", EndedAt = 1, Usage = new Usage { InputTokens = 10, Cost = cost } },
        },
    };

    private async Task<List<string>> ReadAsync(CostQuery query)
    {
        var report = await _costs.ReadAsync(query);
        var rows = report.Rest is { } rest ? report.Rows.Append(new CostRow("rest", null, rest)) : report.Rows;
        return [.. rows.Select(row => FormattableString.Invariant($"{row.Tenant} {row.Name} {row.Sums.Cost}").Trim())];
    }
}
