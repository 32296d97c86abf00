using System.Data.Common;
using System.Text;
using AgentNet.Agents;
using AgentNet.People;
using AgentNet.Tenants;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.AI;

namespace AgentNet.EntityFrameworkCore.Tests;

[Trait("Suite", "Smoke")]
public sealed class CommitOnceTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1), Day = TimeSpan.FromDays(1);

    private readonly ShopDatabase _database = new();
    private readonly Faults _faults = new();
    private readonly TestNetworkOptions _options = new();
    private TestNetwork? _network;
    private bool _hasStrategy;
    private int _runs;

    private TestNetwork Network => _network!;

    public async Task InitializeAsync()
    {
        await using var db = Open();
        await db.Database.EnsureCreatedAsync();
    }

    public async Task DisposeAsync()
    {
        if (_network is not null) await _network.DisposeAsync();
    }

    public void Dispose() => _database.Dispose();

    [Theory]
    [InlineData("method")]
    [InlineData("step")]
    [InlineData("step with retries")]
    [InlineData("tool")]
    public async Task Work_that_runs_again_gets_the_stored_result(string place)
    {
        var results = new List<int>();
        await StartAsync(
            (db, context) => place switch
            {
                "step" => context.Steps.OnceAsync("pay", () => PayAsync(db)),
                "step with retries" => context.Steps.OnceAsync("pay", () => PayAsync(db), new StepOptions { MaxRetries = 1 }),
                _ => PayAsync(db),
            },
            net => net.AddAgent("teller", services => services.GetRequiredService<IChatClient>().AsAIAgent(
                tools: [AIFunctionFactory.Create(() => PayAsync(services.GetRequiredService<BankDb>()), "pay")])).Services.AddScriptedModel());
        if (place == "tool") Network.Model.CallTool("pay").Reply("Paid.");

        var task = await Network.SubmitAsync<object>(place == "tool" ? "teller" : "work", place == "tool" ? "Pay." : null);
        await Network.AdvanceAsync(Minute);

        await task.ResultAsync();
        results.ShouldBe([1, 1]);
        (await AmountsAsync()).ShouldBe([5]);

        async Task<int> PayAsync(BankDb db)
        {
            results.Add(await db.CommitOnceAsync("book", () => db.BookAsync(5)));
            if (++_runs > 1) return results[^1];
            throw place == "step with retries" ? new IOException("The mail has failed.") : new TaskPostponedException(TimeSpan.FromSeconds(1), "As after a crash.");
        }
    }

    [Fact]
    public async Task All_saves_and_the_outbox_are_committed_or_none()
    {
        await StartAsync(
            (db, _) => db.CommitOnceAsync("book", async () =>
            {
                await db.BookAsync(++_runs);
                db.SubmitTask("ship", new Order(_runs), new() { Id = $"ship-{_runs}" });
                await db.SaveChangesAsync();
                db.Add(new Booking { AccountId = 1, Amount = -_runs });
                return _runs == 1 ? throw new IOException("The first run fails.") : _runs;
            }),
            net => net.AddAgent<Shipper>().AddOutbox<BankDb>());

        (await RunAsync()).ShouldBe(2);

        (await AmountsAsync()).ShouldBe([2, -2]);
        var shipped = await Network.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Capability = "ship", Limit = 10 });
        shipped.Select(task => task.Request.Id).ShouldBe(["ship-2"]);
    }

    [Theory]
    [InlineData(false, "answer lost")]
    [InlineData(true, "answer lost")]
    [InlineData(true, "commit lost")]
    public async Task A_commit_whose_outcome_is_unknown_changes_a_loaded_entity_once(bool hasStrategy, string fault)
    {
        (_hasStrategy, _faults.Next) = (hasStrategy, fault);
        await StartAsync(async (db, _) =>
        {
            var account = await db.Accounts.Include(loaded => loaded.Bookings).SingleAsync();
            return await db.CommitOnceAsync("book", () =>
            {
                account.Bookings.Add(new Booking { Amount = 5 });
                return Task.FromResult(account.Balance -= 5);
            });
        });

        (await RunAsync(task => task.MaxRetries = 0)).ShouldBe(95);

        _faults.Next.ShouldBeNull();
        (await AmountsAsync()).ShouldBe([5]);
        await using var stored = Open();
        (await stored.Accounts.SingleAsync()).Balance.ShouldBe(95);
    }

    [Fact]
    public async Task A_failed_commit_leaves_no_changes_in_the_context_and_can_be_tried_again()
    {
        await StartAsync(async (db, _) =>
        {
            var account = await db.Accounts.Include(loaded => loaded.Bookings).SingleAsync();
            await Should.ThrowAsync<IOException>(() => db.CommitOnceAsync("book", async () =>
            {
                account.Balance = 0;
                account.Bookings.Add(new Booking { Amount = 1 });
                await db.SaveChangesAsync();
                throw new IOException("Refused.");
            }));
            (account.Balance, account.Bookings.Count, db.ChangeTracker.HasChanges()).ShouldBe((100, 0, false));
            return await db.CommitOnceAsync("book", () => Task.FromResult(account.Balance -= 2));
        });

        (await RunAsync(task => task.MaxRetries = 0)).ShouldBe(98);

        (await AmountsAsync()).ShouldBeEmpty();
        await using var stored = Open();
        (await stored.Accounts.SingleAsync()).Balance.ShouldBe(98);
    }

    [Fact]
    public async Task A_task_waits_while_the_database_cannot_tell_whether_its_work_is_done()
    {
        _faults.Next = "answer lost, then down";
        await StartAsync((db, _) => db.CommitOnceAsync("book", () => db.BookAsync(5)));

        var task = await Network.SubmitAsync<int>("work", configure: request => request.MaxRetries = 0);
        await Network.AdvanceAsync(Minute);
        (await task.GetAsync()).Attempts[^1].Problem.Message.ShouldContain("cannot tell whether it is done");
        _faults.IsDown = false;
        await Network.AdvanceAsync(Minute);

        (await task.ResultAsync()).ShouldBe(1);
        (await AmountsAsync()).ShouldBe([5]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_attempt_that_was_replaced_cannot_commit_after_the_next_one_has_committed_or_failed(bool fails)
    {
        await StartAsync(async (db, context) =>
        {
            if (++_runs == 1) throw new TaskPostponedException(TimeSpan.FromSeconds(1), "As if its node were frozen.");
            return await db.CommitOnceAsync("book", () => fails ? throw new PermanentTaskException("no-funds", "Refused.") : db.BookAsync(5));
        });

        var task = await Network.SubmitAsync<int>("work");
        await Network.AdvanceAsync(Minute);

        (await task.GetAsync()).State.ShouldBe(fails ? TaskState.Failed : TaskState.Completed);
        await using var late = Open();
        var row = await CommitRow.In(late).SingleAsync();
        row.IsFence.ShouldBe(fails);
        late.Add(row);
        await Should.ThrowAsync<DbUpdateException>(() => late.SaveChangesAsync());
    }

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 2)]
    public async Task Of_two_attempts_at_once_only_the_one_that_can_go_on_does_the_work(bool isEarlierQuicker, int attempt)
    {
        bool? goesOn = null;
        await StartAsync(async (db, context) =>
        {
            if (++_runs == 1) throw new TaskPostponedException(TimeSpan.FromSeconds(1), "As if its node were frozen.");

            var store = context.TaskHistory.Services.Store;
            var next = (await store.ReadAsync(context.TaskHistory.TaskId, default)).NextRow;
            if (isEarlierQuicker) await WakeEarlierAttemptAsync();
            return await db.CommitOnceAsync("book", async () =>
            {
                await WakeEarlierAttemptAsync();
                return await db.BookAsync(_runs);
            });

            // It stores a row before it acts on a failure of its own commit.
            async Task WakeEarlierAttemptAsync() =>
                goesOn ??= await store.AppendAsync(context.TaskHistory.TaskId, next, new HistoryRow { Writer = 7 }, [], default);
        });

        await RunAsync();

        goesOn.ShouldBe(isEarlierQuicker);
        (await AmountsAsync()).ShouldBe([attempt]);
    }

    [Fact]
    public async Task A_later_attempt_replaces_the_fence_of_a_failure()
    {
        await StartAsync((db, _) => db.CommitOnceAsync("book", () => ++_runs < 3 ? throw new IOException("Not yet.") : db.BookAsync(5)));

        (await RunAsync()).ShouldBe(1);

        (await RowsAsync()).ShouldHaveSingleItem().IsFence.ShouldBeFalse();
    }

    [Fact]
    public async Task An_undo_commits_once_although_it_has_the_name_of_its_work()
    {
        await StartAsync(async (db, context) =>
        {
            await context.Steps.OnceAsync("pay", () => db.CommitOnceAsync("book", () => db.BookAsync(5)), undo: async _ =>
            {
                await db.CommitOnceAsync("book", () => db.BookAsync(-5));
                if (++_runs == 1) throw new IOException("The undo fails after its commit.");
            });
            throw new PermanentTaskException("sold-out", "Sold out.");
        });

        var task = await Network.SubmitAsync<int>("work");
        await Network.AdvanceAsync(10 * Minute);

        (await task.GetAsync()).State.ShouldBe(TaskState.Failed);
        _runs.ShouldBe(2);
        (await AmountsAsync()).ShouldBe([5, -5]);
    }

    [Fact]
    public async Task Tenants_with_the_same_task_id_have_their_own_commits()
    {
        await StartAsync((db, _) => db.CommitOnceAsync("book", () => db.BookAsync(5)));

        foreach (var tenant in (string[])["acme", "globex"])
            using (Tenant.Use(tenant)) await RunAsync(task => task.Id = "order");

        (await AmountsAsync()).ShouldBe([5, 5]);
    }

    [Fact]
    public async Task A_forgotten_result_is_erased()
    {
        using var folder = new TemporaryFolder();
        var builder = TestHost.CreateBuilder(folder.Path);
        builder.Services.AddDbContext<BankDb>(_database.Use);
        builder.AddAgentNet(net => net.AddCommitLog<BankDb>().AddAgent("bank", "work", async () =>
        {
            await using var db = Open();
            return await db.CommitOnceAsync("book", () => db.BookAsync(5));
        }));
        using var host = builder.Build();
        await host.StartNodeAsync();
        await host.UntilReadyAsync();
        await host.Services.GetRequiredService<TaskClient>().CallAsync<int>("work", null, new() { Agent = "bank@ada" });

        await host.Services.GetRequiredService<ConversationClient>().ForgetAsync("bank@ada");

        (await RowsAsync()).Select(row => (row.TaskId, row.Result)).ShouldBe([("", null)]);
        await host.StopAsync();
    }

    [Theory]
    [InlineData("a deleted task", 2)]
    [InlineData("an attempt that a restored store has lost", 1)]
    public async Task A_row_from_before_the_first_attempt_counts_only_for_the_same_task(string writer, int bookings)
    {
        await StartAsync((db, context) => context.Steps.OnceAsync("pay", async () =>
        {
            await db.CommitOnceAsync("book", () => db.BookAsync(5));
            if (++_runs > 1) return _runs;

            // From now on, the row is older than the first attempt of this task.
            await CommitRow.In(db).ExecuteUpdateAsync(set => set.SetProperty(row => row.Epoch, row => row.Epoch - 1));
            if (writer == "a deleted task") await CommitRow.In(db).ExecuteUpdateAsync(set => set.SetProperty(row => row.Tree, -1));
            throw new IOException("It runs again.");
        }));

        await RunAsync();

        (await AmountsAsync()).ShouldBe(Enumerable.Repeat(5, bookings));
    }

    [Fact]
    public async Task A_row_is_kept_as_long_as_its_task()
    {
        await StartAsync(async (db, context) =>
        {
            var booking = await db.CommitOnceAsync("book", () => db.BookAsync(5));
            if (context.TaskId == "sleeper") await context.DelayAsync(30 * Day);
            return booking;
        });
        await Network.SubmitAsync<int>("work", configure: task => task.Id = "sleeper");
        await RunAsync(task => task.Id = "ended");
        await using var db = Open();
        await CommitRow.In(db).Where(row => row.TaskId == "ended").ExecuteUpdateAsync(set => set.SetProperty(row => row.TaskId, "deleted"));
        await RunAsync(task => task.Id = "kept");

        await Network.AdvanceAsync(TimeSpan.FromHours(2));
        await Network.Services.GetRequiredService<CommitCleaner<BankDb>>().CleanAsync(CancellationToken.None);

        (await RowsAsync()).Select(row => row.TaskId).ShouldBe(["sleeper", "kept"], ignoreOrder: true);
    }

    [Fact]
    public async Task The_result_is_sealed()
    {
        _options.Settings["AgentNet:Seal:Keys:0"] = Convert.ToBase64String(new byte[32].Select((_, index) => (byte)(index * 7)).ToArray());
        await StartAsync((db, context) => context.Steps.OnceAsync("pay", async () =>
        {
            var secret = await db.CommitOnceAsync("book", () => Task.FromResult($"secret {++_runs}"));
            return _runs++ == 1 ? throw new IOException("It runs again.") : secret.Length;
        }));

        (await RunAsync()).ShouldBe(8);

        Encoding.UTF8.GetString((await RowsAsync()).Single().Result!).ShouldNotContain("secret");
    }

    [Theory]
    [InlineData("same name", "put the id of the item into the name", 1)]
    [InlineData("unsaved changes", "has unsaved changes", 0)]
    [InlineData("own transaction", "begins its own transaction", 0)]
    [InlineData("nested", "begins its own transaction", 0)]
    [InlineData("question", "while its transaction is open", 0)]
    [InlineData("unreadable result", "cannot be read back", 0)]
    public async Task A_mistake_fails_the_task_and_says_what_to_do(string mistake, string advice, int bookings)
    {
        await StartAsync(async (db, context) =>
        {
            if (mistake == "same name") await db.CommitOnceAsync("book", () => db.BookAsync(1));
            if (mistake == "unsaved changes") db.Add(new Booking { AccountId = 1 });
            await using var transaction = mistake == "own transaction" ? await db.Database.BeginTransactionAsync() : null;
            await db.CommitOnceAsync("book", async () =>
            {
                await db.BookAsync(5);
                if (mistake == "nested") await db.CommitOnceAsync("inner", () => db.BookAsync(1));
                if (mistake == "question") await context.ApproveAsync(Addressee.Role("staff"), "Pay?");
                return mistake == "unreadable result" ? new Receipt(5) : null;
            });
            return 0;
        });

        var task = await Network.SubmitAsync<int>("work", configure: request => request.MaxRetries = 0);

        (await task.GetAsync()).Problem.Message.ShouldContain(advice);
        (await AmountsAsync()).Count.ShouldBe(bookings);
    }

    [Fact]
    public async Task A_commit_needs_a_task_a_table_and_a_cleaner()
    {
        await using var db = Open();
        Should.Throw<InvalidOperationException>(() => db.CommitOnceAsync("book", () => db.BookAsync(5))).Message.ShouldContain("only in a task");

        (await Should.ThrowAsync<InvalidOperationException>(
            () => TestNetwork.StartAsync(net => net.AddCommitLog<ShopDb>().Services.AddDbContext<ShopDb>(_database.Use))))
            .Message.ShouldContain("AddAgentNetCommitLog()");

        _network = await TestNetwork.StartAsync(net => net.AddAgent("bank", "work", () => db.CommitOnceAsync("book", () => db.BookAsync(5))));
        var task = await Network.SubmitAsync<int>("work", configure: request => request.MaxRetries = 0);
        (await task.GetAsync()).Problem.Message.ShouldContain("AddCommitLog<BankDb>()");
    }

    [Fact]
    public async Task A_build_without_a_cleaner_does_not_use_up_an_approval()
    {
        await using var db = Open();
        _network = await TestNetwork.StartAsync(net => net.AddAgent("bank", "work", async (TaskContext context) =>
            await context.ApproveAsync("Pay?") ? await db.CommitOnceAsync("book", () => db.BookAsync(5)) : 0));
        var task = await Network.SubmitAsync<int>("work", configure: request => request.MaxRetries = 0);

        await Network.AnswerAsync("yes");
        await Network.AdvanceAsync(Minute);

        var waiting = await task.GetAsync();
        waiting.EndedAt.ShouldBe(0);
        waiting.Attempts[^1].Problem.Message.ShouldContain("AddCommitLog<BankDb>()");
    }

    private BankDb Open() => BankDb.Open(_database.ConnectionString);

    private async Task StartAsync(Func<BankDb, TaskContext, Task<int>> work, Action<AgentNetBuilder>? addMore = null) => _network = await TestNetwork.StartAsync(
        net =>
        {
            net.Services.AddDbContext<BankDb>(options =>
            {
                _database.Use(options.AddInterceptors(_faults));
                if (_hasStrategy) options.ReplaceService<IExecutionStrategyFactory, RetryingFactory>();
            });
            net.AddCommitLog<BankDb>().AddAgent("bank", "work", async (TaskContext context) =>
            {
                await using var scope = Network.Services.CreateAsyncScope();
                return await work(scope.ServiceProvider.GetRequiredService<BankDb>(), context);
            });
            addMore?.Invoke(net);
        },
        _options);

    private async Task<int> RunAsync(Action<TaskRequest>? configure = null)
    {
        var task = await Network.SubmitAsync<int>("work", configure: configure);
        await Network.AdvanceAsync(Minute);
        return await task.ResultAsync();
    }

    private async Task<List<int>> AmountsAsync()
    {
        await using var db = Open();
        return await db.Bookings.OrderBy(booking => booking.Id).Select(booking => booking.Amount).ToListAsync();
    }

    private async Task<List<CommitRow>> RowsAsync()
    {
        await using var db = Open();
        return await CommitRow.In(db).ToListAsync();
    }

    private sealed class Receipt(int total)
    {
        public int Amount { get; } = total;
    }

    /// <summary>A connection that breaks before or after a commit.</summary>
    private sealed class Faults : DbTransactionInterceptor, IDbConnectionInterceptor
    {
        public string? Next { get; set; }

        public bool IsDown { get; set; }

        public override ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
        {
            if (Next == "commit lost") Break();
            return new(result);
        }

        public override Task TransactionCommittedAsync(DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
        {
            if (Next is not null) Break();
            return Task.CompletedTask;
        }

        public ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default) =>
            IsDown ? throw new TimeoutException("The server does not answer.") : new(result);

        private void Break()
        {
            (IsDown, Next) = (Next == "answer lost, then down", null);
            throw new TimeoutException("The connection is broken.");
        }
    }

    private sealed class RetryingFactory(ExecutionStrategyDependencies dependencies) : IExecutionStrategyFactory
    {
        public IExecutionStrategy Create() => new Retrying(dependencies);

        private sealed class Retrying(ExecutionStrategyDependencies dependencies) : ExecutionStrategy(dependencies, maxRetryCount: 2, TimeSpan.Zero)
        {
            protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
        }
    }
}
