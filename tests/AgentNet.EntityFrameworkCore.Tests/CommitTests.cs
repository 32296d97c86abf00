using System.Diagnostics;
using System.Text;
using System.Transactions;
using AgentNet.People;
using AgentNet.Tenants;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;

namespace AgentNet.EntityFrameworkCore.Tests;

[Trait("Suite", "Smoke")]
public sealed class CommitTests : Shop
{
    [Theory]
    [InlineData("scoped")]
    [InlineData("pool")]
    [InlineData("factory")]
    [InlineData("pooled factory")]
    public async Task A_task_starts_right_after_SaveChanges_and_not_before(string registration)
    {
        var db = await StartAsync(services => _ = registration switch
        {
            "scoped" => services.AddDbContext<ShopDb>(Database.Use),
            "pool" => services.AddDbContextPool<ShopDb>(Database.Use),
            "factory" => services.AddDbContextFactory<ShopDb>(Database.Use),
            _ => services.AddPooledDbContextFactory<ShopDb>(Database.Use),
        });

        var id = db.SubmitTask("ship", new Order(17));
        (await FindTaskIdsAsync()).ShouldBeEmpty();
        await db.SaveChangesAsync();

        (await Network.GetTask<string>(id).ResultAsync()).ShouldBe("Shipped 17");
        (await Database.ReadOutboxAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Only_the_task_of_a_committed_transaction_starts()
    {
        var db = await StartAsync();
        using (db.Database.BeginTransaction())
        {
            db.SubmitTask("ship", new Order(1));
            db.SaveChanges();
        }

        using var transaction = db.Database.BeginTransaction();
        var id = db.SubmitTask("ship", new Order(2));
        db.SaveChanges();
        await Network.AdvanceAsync(TimeSpan.FromMinutes(1));
        (await FindTaskIdsAsync()).ShouldBeEmpty();
        transaction.Commit();

        (await FindTaskIdsAsync()).ShouldBe([id]);
    }

    [Fact]
    public async Task A_SaveChanges_that_fails_starts_no_task()
    {
        var db = await StartAsync();
        db.Orders.Add(new Order(1));
        await db.SaveChangesAsync();

        var second = OpenContext();
        second.SubmitTask("ship", second.Orders.Add(new Order(1)).Entity);
        await Should.ThrowAsync<DbUpdateException>(() => second.SaveChangesAsync());
        await Network.AdvanceAsync(TimeSpan.FromMinutes(1));

        (await FindTaskIdsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_end_of_a_TransactionScope_wakes_the_relay()
    {
        // SQLite does not enlist, so there it has committed before the scope ends.
        var db = await StartAsync(services => services.AddDbContext<ShopDb>(options =>
            Database.Use(options.ConfigureWarnings(warnings => warnings.Ignore(RelationalEventId.AmbientTransactionWarning)))));

        string id;
        using (var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            id = db.SubmitTask("ship", new Order(1));
            await db.SaveChangesAsync();
            scope.Complete();
        }

        (await FindTaskIdsAsync()).ShouldBe([id]);
    }

    [Fact]
    public async Task A_transaction_that_an_execution_strategy_repeats_starts_one_task()
    {
        var db = await StartAsync(services => services.AddDbContext<ShopDb>(options =>
            Database.Use(options.ReplaceService<IExecutionStrategyFactory, RetryingStrategyFactory>())));

        var attempts = 0;
        var id = await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            db.ChangeTracker.Clear();
            await using var transaction = await db.Database.BeginTransactionAsync();
            var id = db.SubmitTask("ship", new Order(1));
            await db.SaveChangesAsync();
            if (++attempts < 3) throw new TimeoutException();
            await transaction.CommitAsync();
            return id;
        });

        (await FindTaskIdsAsync()).ShouldBe([id]);
    }

    [Fact]
    public async Task The_relay_polls_for_entries_of_a_program_without_a_node_and_logs_nothing_while_idle()
    {
        await StartAsync();
        await Network.AdvanceAsync(TimeSpan.FromSeconds(5));
        Log.ShouldNotContain(line => line.Contains("AgentNetOutbox"));

        await using var other = Database.Open();
        var id = other.SubmitTask("ship", new Order(1));
        await other.SaveChangesAsync();
        await Network.AdvanceAsync(TimeSpan.FromSeconds(5));

        (await FindTaskIdsAsync()).ShouldBe([id]);
    }

    [Fact]
    public async Task A_typed_call_keeps_its_options_and_the_same_id_is_one_task()
    {
        var db = await StartAsync();
        var options = new TaskCallOptions { Id = "ship-17", Priority = 9 };

        db.SubmitTask((Shipper shipper) => shipper.Ship(new Order(17)), options).ShouldBe("ship-17");
        db.SubmitTask("ship", new Order(17), options);
        await db.SaveChangesAsync();

        (await FindTaskIdsAsync()).ShouldBe(["ship-17"]);
        (await Tasks.GetAsync("ship-17")).Request.Priority.ShouldBe(9);
        (await Database.ReadOutboxAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_signal_reaches_the_task_of_the_same_commit()
    {
        var db = await StartAsync();

        var id = db.SubmitTask("await-payment", new Order(17));
        db.SendSignal("payment", "17", "80 euros");
        await db.SaveChangesAsync();

        (await Network.GetTask<string>(id).ResultAsync()).ShouldBe("80 euros");
    }

    [Fact]
    public async Task The_entries_of_a_context_keep_their_order()
    {
        var db = await StartAsync();

        // The ids descend, and the entries are more than one batch.
        var ids = Enumerable.Range(0, 250).Select(number => db.SubmitTask("ship", new Order(number), new() { Id = $"{999 - number}" })).ToList();
        await db.SaveChangesAsync();

        (await FindTaskIdsAsync()).ShouldBe(ids);
    }

    [Fact]
    public async Task Tasks_and_signals_belong_to_the_tenant_of_the_call()
    {
        var db = await StartAsync();

        foreach (var tenant in (string[])["acme", "globex"])
        {
            using var scope = Tenant.Use(tenant);
            db.SubmitTask("await-payment", new Order(17), new() { Id = "order" }).ShouldBe("order");
            db.SendSignal("payment", "17", $"from {tenant}");
        }

        await db.SaveChangesAsync();

        (await FindTaskIdsAsync()).ShouldBe(["acme~order", "globex~order"], ignoreOrder: true);
        using (Tenant.Use("globex")) (await Network.GetTask<string>("order").ResultAsync()).ShouldBe("from globex");
    }

    [Theory]
    [InlineData("")]
    [InlineData("acme")]
    public async Task A_task_belongs_to_the_person_of_the_call_as_it_would_through_TaskClient(string tenant)
    {
        var db = await StartAsync();
        var options = new TaskCallOptions { Id = "order", Agent = "shipper@chat" };
        using var scope = tenant == "" ? Tenant.UseAll() : Tenant.Use(tenant);

        using (CurrentPerson.Use("ada")) db.SubmitTask("ship", new Order(1), options).ShouldBe("order");
        using (CurrentPerson.Use("bob")) db.SubmitTask("ship", new Order(2), options);
        var forCarl = db.SubmitTask("ship", new Order(3), new() { Person = "carl" });
        db.Set<OutboxEntry>().Local.Select(entry => entry.Person).ShouldBe(["ada", "bob", "carl"], ignoreOrder: true);
        await db.SaveChangesAsync();
        (await FindTaskIdsAsync()).Count.ShouldBe(3);

        using (CurrentPerson.Use("carl")) (await FindTaskIdsAsync()).ShouldBe([forCarl]);
        using (CurrentPerson.Use("bob"))
        {
            (await FindTaskIdsAsync()).ShouldBe(["order"]);
            (await Tasks.CallAsync<string>("ship", new Order(2), options)).ShouldBe("Shipped 2");
        }

        (await FindTaskIdsAsync()).Count.ShouldBe(3);
    }

    [Fact]
    public async Task A_task_has_the_caller_of_the_call_and_not_that_of_the_relay()
    {
        var carrier = new DeskCarrier { Desk = "7" };
        var db = await StartAsync(services => services.AddDbContext<ShopDb>(Database.Use).AddSingleton<ICallerCarrier>(carrier));

        var id = db.SubmitTask("ship", new Order(1));
        carrier.Desk = "none";
        await db.SaveChangesAsync();
        await Network.GetTask<string>(id).ResultAsync();

        carrier.Desk.ShouldBe("7");
    }

    [Fact]
    public async Task What_a_person_cannot_do_is_refused_at_the_call()
    {
        var db = await StartAsync();
        using var person = CurrentPerson.Use("ada");

        Should.Throw<AgentNetException>(() => db.SubmitTask("ship", new Order(1), new() { Person = "bob" })).Code.ShouldBe("not-allowed");
        Should.Throw<AgentNetException>(() => db.SendSignal("payment", "17")).Code.ShouldBe("not-allowed");
        using (CurrentPerson.Suppress()) db.SendSignal("payment", "17");

        db.Set<OutboxEntry>().Local.ShouldHaveSingleItem().Person.ShouldBeNull();
    }

    [Fact]
    public async Task A_task_continues_the_trace_of_the_call()
    {
        var db = await StartAsync();

        using var request = new Activity("request").Start();
        var id = db.SubmitTask("ship", new Order(1));
        request.Stop();
        await db.SaveChangesAsync();
        await SettleAsync();

        (await Tasks.GetAsync(id)).Request.TraceParent.ShouldContain($"{request.TraceId}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_content_in_the_table_is_encrypted_if_the_network_seals(bool seals)
    {
        var db = await StartAsync(settings: seals ? [("AgentNet:Seal:Keys:0", Convert.ToBase64String(new byte[32]))] : []);

        await using var transaction = await db.Database.BeginTransactionAsync();
        var id = db.SubmitTask("await-payment", new Order(17), new() { Name = "a secret" });
        db.SendSignal("payment", "17", "a secret");
        await db.SaveChangesAsync();
        var stored = await db.Set<OutboxEntry>().Select(entry => EF.Property<byte[]>(entry, "Content")).ToListAsync();
        await transaction.CommitAsync();

        stored.Select(content => Encoding.UTF8.GetString(content).Contains("a secret")).ShouldBe([!seals, !seals]);
        (await Network.GetTask<string>(id).ResultAsync()).ShouldBe("a secret");
    }

    private sealed class RetryingStrategyFactory(ExecutionStrategyDependencies dependencies) : IExecutionStrategyFactory
    {
        public IExecutionStrategy Create() => new RetryingStrategy(dependencies);
    }

    private sealed class RetryingStrategy(ExecutionStrategyDependencies dependencies) : ExecutionStrategy(dependencies, maxRetryCount: 3, TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
    }

    private sealed class DeskCarrier : ICallerCarrier
    {
        public required string Desk { get; set; }

        public void Capture(CarriedCaller caller) => caller.Values["desk"] = Desk;

        public void Restore(CarriedCaller caller) => Desk = caller.Values["desk"];
    }
}
