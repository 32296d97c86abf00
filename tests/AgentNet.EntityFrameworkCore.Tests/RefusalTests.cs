using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace AgentNet.EntityFrameworkCore.Tests;

public sealed class RefusalTests : Shop
{
    [Fact]
    public async Task What_can_be_checked_is_refused_at_the_call()
    {
        var db = await StartAsync();

        CodeOf(() => db.SubmitTask("ship", "not an order")).ShouldBe("schema-violation");
        CodeOf(() => db.SubmitTask("ship", new Order(1), new() { Id = "no spaces" })).ShouldBe("invalid-id");
        CodeOf(() => db.SubmitTask("ship", new Order(1), new() { Priority = 11 })).ShouldBe("invalid-request");
        CodeOf(() => db.SubmitTask("")).ShouldBe("invalid-request");
        CodeOf(() => db.SubmitTask(new string('x', 201))).ShouldBe("invalid-request");
        CodeOf(() => db.SendSignal("pay ment", "17")).ShouldBe("invalid-id");
        CodeOf(() => db.SendSignal("payment", "")).ShouldBe("invalid-id");
        CodeOf(() => db.SendSignal("payment", "17", keepFor: TimeSpan.Zero)).ShouldBe("invalid-request");
        CodeOf(() => db.SendSignal("payment", "17", new string('x', 2 << 20))).ShouldBe("payload-too-large");
        db.ChangeTracker.HasChanges().ShouldBeFalse();

        static string CodeOf(Action call) => Should.Throw<AgentNetException>(call).Code;
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task A_node_without_a_relay_warns_once_and_checks_its_entries(bool hasRelay, int warnings)
    {
        HasRelay = hasRelay;
        var db = await StartAsync();

        db.SubmitTask("ship", new Order(1));
        Should.Throw<AgentNetException>(() => OpenContext().SubmitTask("ship", "not an order")).Code.ShouldBe("schema-violation");

        Log.Count(line => line.StartsWith("Warning") && line.Contains("AddOutbox<ShopDb>()")).ShouldBe(warnings);
    }

    [Fact]
    public async Task A_refused_entry_stays_with_its_error_and_blocks_no_other()
    {
        await StartAsync();
        await using var other = Database.Open();

        var wrong = other.SubmitTask("ship", "not an order");
        var right = other.SubmitTask("ship", new Order(1));
        await other.SaveChangesAsync();
        await Network.AdvanceAsync(TimeSpan.FromHours(1));

        (await FindTaskIdsAsync()).ShouldBe([right]);
        var failed = await other.Set<OutboxEntry>().AsNoTracking().SingleAsync(entry => entry.FailedAt != null);
        (failed.TargetId, failed.Name, failed.ErrorCode).ShouldBe((wrong, "ship", "schema-violation"));
        Log.Where(line => line.StartsWith("Error")).ShouldHaveSingleItem().ShouldContain(failed.Id);
    }

    [Fact]
    public async Task An_entry_waits_for_its_agent_and_only_later_entries_of_its_context_wait_with_it()
    {
        var db = await StartAsync();
        var first = db.SubmitTask("pack", new Order(1));
        await db.SaveChangesAsync();
        var second = db.SubmitTask("ship", new Order(1), new() { Dependencies = [first] });
        await db.SaveChangesAsync();
        var unrelated = OpenContext();
        var third = unrelated.SubmitTask("ship", new Order(2));
        await unrelated.SaveChangesAsync();
        (await FindTaskIdsAsync()).ShouldBe([third]);

        Network.Fake("pack", (Order order) => "packed");
        await Network.AdvanceAsync(TimeSpan.FromSeconds(1));

        (await FindTaskIdsAsync()).ShouldBe([third, first, second]);
    }

    [Fact]
    public async Task An_unknown_capability_fails_after_five_minutes_and_can_be_retried()
    {
        var db = await StartAsync();
        var id = db.SubmitTask("pack", new Order(1));
        await db.SaveChangesAsync();
        await Network.AdvanceAsync(TimeSpan.FromMinutes(4));
        var waiting = (await Database.ReadOutboxAsync()).Single();
        (waiting.ErrorCode, waiting.FailedAt).ShouldBe(("unknown-capability", null));
        Should.Throw<InvalidOperationException>(waiting.Retry);

        await Network.AdvanceAsync(TimeSpan.FromMinutes(2));
        Network.Fake("pack", (Order order) => "packed");
        await Network.AdvanceAsync(TimeSpan.FromMinutes(2));
        (await FindTaskIdsAsync()).ShouldBeEmpty();

        await RetryAllAsync();
        (await Network.GetTask<string>(id).ResultAsync()).ShouldBe("packed");
    }

    [Fact]
    public async Task A_full_queue_is_retried_with_growing_delays_for_as_long_as_it_lasts()
    {
        var db = await StartAsync(settings: ("AgentNet:Tasks:MaxOpen", "1"));
        await Network.SubmitAsync<object>("count-stock", configure: task => task.Timeout = 3_600_000);
        var id = db.SubmitTask("ship", new Order(2));
        await db.SaveChangesAsync();

        var dueTimes = new SortedSet<long>();
        var began = Network.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        await SettleAsync();
        for (var second = 0; second < 20; second++)
        {
            dueTimes.Add((await db.Set<OutboxEntry>().Select(entry => EF.Property<long>(entry, "DueAt")).SingleAsync() - began) / 1000);
            await Network.AdvanceAsync(TimeSpan.FromSeconds(1));
        }

        dueTimes.ShouldBe([1, 2, 4, 8, 16, 32]);
        Log.Where(line => line.StartsWith("Warning: The outbox")).ShouldHaveSingleItem().ShouldContain("queue-full");
        await Network.AdvanceAsync(TimeSpan.FromMinutes(6));
        await Network.AdvanceAsync(TimeSpan.FromMinutes(3));
        (await Network.GetTask<string>(id).ResultAsync()).ShouldBe("Shipped 2");
    }

    [Fact]
    public async Task An_entry_that_may_have_been_sent_before_the_retention_is_not_sent_again_in_silence()
    {
        await StartAsync();
        await Network.SubmitAsync<string>("ship", new Order(1), task => task.Id = "known");
        await using var other = Database.Open();
        other.SubmitTask("ship", new Order(1), new() { Id = "known" });
        other.SubmitTask("ship", new Order(2), new() { Id = "expired" });
        other.SendSignal("payment", "2");

        // A relay has claimed them a long time ago, and died.
        foreach (var entry in other.ChangeTracker.Entries())
            entry.Property("UnconfirmedSince").CurrentValue = Network.Clock.GetUtcNow().AddDays(-31).ToUnixTimeMilliseconds();
        await other.SaveChangesAsync();
        await Network.AdvanceAsync(TimeSpan.FromSeconds(5));

        (await FindTaskIdsAsync()).ShouldBe(["known"]);
        (await Database.ReadOutboxAsync()).Select(entry => entry.ErrorCode).ShouldBe(["outbox-unconfirmed", "outbox-unconfirmed"]);
        await RetryAllAsync();
        (await FindTaskIdsAsync()).ShouldBe(["known", "expired"]);
    }

    [Fact]
    public async Task An_old_entry_that_was_never_sent_starts_its_task()
    {
        await using var other = Database.Open();
        var id = other.SubmitTask("ship", new Order(1));
        other.ChangeTracker.Entries().Single().Property("CreatedAt").CurrentValue = DateTimeOffset.UnixEpoch;
        await other.SaveChangesAsync();

        await StartAsync();

        (await FindTaskIdsAsync()).ShouldBe([id]);
    }

    [Fact]
    public async Task A_missing_table_is_logged_once_and_the_relay_goes_on_when_it_exists()
    {
        await using var other = Database.Open();
        await other.Database.ExecuteSqlRawAsync("""DROP TABLE "AgentNetOutbox"; DROP TABLE "Orders" """);
        var db = await StartAsync();
        await Network.AdvanceAsync(TimeSpan.FromMinutes(1));
        Log.Where(line => line.StartsWith("Error")).ShouldHaveSingleItem().ShouldContain("dotnet ef migrations add");

        await other.GetService<IRelationalDatabaseCreator>().CreateTablesAsync();
        var id = db.SubmitTask("ship", new Order(1));
        await db.SaveChangesAsync();

        (await FindTaskIdsAsync()).ShouldBe([id]);
    }

    [Fact]
    public async Task A_wrong_setup_fails_at_the_start()
    {
        (await FailureOfAsync(net => net.AddOutbox<ShopDb>())).ShouldContain("Register it with AddDbContext");
        (await FailureOfAsync(net => net.AddOutbox<ShopDb>().AddOutbox<ShopDb>())).ShouldContain("added twice");
        (await FailureOfAsync(net => net.AddOutbox<ShopDb>(outbox => outbox.PollInterval = TimeSpan.Zero))).ShouldContain("PollInterval");
        (await FailureOfAsync(net => net.AddOutbox<DbContext>().Services.AddDbContext<DbContext>(Database.Use))).ShouldContain("AddAgentNetOutbox()");

        static async Task<string> FailureOfAsync(Action<AgentNetBuilder> configure) =>
            (await Should.ThrowAsync<Exception>(() => TestNetwork.StartAsync(configure))).Message;
    }

    private async Task RetryAllAsync()
    {
        var db = OpenContext();
        foreach (var entry in await db.Set<OutboxEntry>().Where(entry => entry.FailedAt != null).ToListAsync()) entry.Retry();
        await db.SaveChangesAsync();
        await Network.AdvanceAsync(TimeSpan.FromSeconds(5));
    }
}
