using System.Text;
using AgentNet.Messages;
using AgentNet.Messaging.Signals;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks.Waits;
using AgentNet.Tests.Storage;

namespace AgentNet.Tests.Signals;

public sealed class SignalStoreTests : IDisposable
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly StoreFolder _folder = new();
    private readonly Database _database;
    private readonly SignalStore _signals;
    private readonly SignalTables _tables;

    public SignalStoreTests()
    {
        _database = _folder.CreateStore();
        (_signals, _tables) = (new SignalStore(_database, new PayloadStore(_database)), new SignalTables(_database));
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_signal_wakes_the_task_that_has_waited_the_longest()
    {
        await SleepAsync(1, 2, 3);

        (await SendAsync("a")).Wakes.ShouldBe(1);
        (await FindWakingAsync()).ShouldBe([1]);
        (await SendAsync("b")).Wakes.ShouldBe(1);
        (await FindWakingAsync()).ShouldBe([1, 2]);
        (await SendAsync("c", topic: "payment/18")).Wakes.ShouldBe(0);
        (await FindWakingAsync()).ShouldBe([1, 2]);
    }

    [Fact]
    public async Task A_signal_sent_while_a_task_falls_asleep_wakes_it()
    {
        await SendAsync("a");
        await SleepAsync(1);

        (await FindWakingAsync()).ShouldBe([1]);
        await WakeAsync(1);
        (await FindWakingAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task One_task_takes_a_signal_and_all_of_its_attempts_get_the_same()
    {
        await SendAsync("a");
        await SendAsync("b");
        var first = (await _signals.FindAsync("payment/17", "t1", Now, default))!;
        (first.Id, Encoding.UTF8.GetString((await _signals.FindContentAsync(first, default))!)).ShouldBe(("a", "\"a\""));

        (await TakeAsync(first, "t1", "wait 1")).ShouldBeTrue();
        (await TakeAsync(first, "t2", "wait 1")).ShouldBeFalse();

        // Another attempt of the first task looks for a signal too, and finds the next one.
        var second = (await _signals.FindAsync("payment/17", "t1", Now, default))!;
        second.Id.ShouldBe("b");
        (await TakeAsync(second, "t1", "wait 1")).ShouldBeFalse();
        (await TakeAsync(second, "t2", "wait 1")).ShouldBeTrue();
    }

    [Fact]
    public async Task Each_task_gets_a_signal_for_all_once()
    {
        await SleepAsync(1, 2);
        (await SendAsync("news", forAll: true)).Wakes.ShouldBe(2);

        foreach (var task in new[] { "t1", "t2" })
        {
            var news = (await _signals.FindAsync("payment/17", task, Now, default))!;
            (await TakeAsync(news, task, "wait 1")).ShouldBeTrue();
            (await _signals.FindAsync("payment/17", task, Now, default)).ShouldBeNull();
        }

        // It does not wake a task that waits again, but one that begins to wait.
        await SleepAsync(1, 3);
        (await FindWakingAsync()).ShouldBe([2, 3]);
    }

    [Fact]
    public async Task The_same_signal_sent_again_changes_nothing()
    {
        await SleepAsync(1, 2);
        await SendAsync("a");

        (await _signals.AddAsync(NewSignal("a"), [], default)).ShouldSatisfyAllConditions(
            again => again.IsNew.ShouldBeFalse(),
            again => again.Signal.Wakes.ShouldBe(1));
        (await FindWakingAsync()).ShouldBe([1]);
    }

    [Fact]
    public async Task A_task_that_waited_in_time_gets_a_signal_after_it_has_expired()
    {
        await SendAsync("a");

        (await _signals.FindAsync("payment/17", "late", Now + (2 * Day), default)).ShouldBeNull();
        await _signals.DeleteExpiredAsync(Now + (2 * Day), default);
        (await _signals.FindAsync("payment/17", "early", Now, default)).ShouldNotBeNull();
        await _signals.DeleteExpiredAsync(Now + (9 * Day), default);
        (await _signals.FindAsync("payment/17", "early", Now, default)).ShouldBeNull();
        (await new PayloadStore(_database).FindAsync("signal a", "content")).ShouldBeNull();
    }

    [Fact]
    public async Task Another_task_wakes_if_the_first_one_does_not_take_the_signal()
    {
        await SleepAsync(1, 2, 3);
        await SendAsync("a");
        await WakeAsync(1);

        await _signals.WakeNextAsync(Now, default);
        (await FindWakingAsync()).ShouldBeEmpty();
        await _signals.WakeNextAsync(Now.AddMinutes(2), default);
        (await FindWakingAsync()).ShouldBe([2]);
    }

    [Fact]
    public async Task Signals_that_are_sent_together_wake_one_task_each()
    {
        await SleepAsync([.. Enumerable.Range(1, 30)]);

        var sent = await Task.WhenAll(Enumerable.Range(0, 40).Select(number => SendAsync($"s{number}", number % 2 == 0 ? "payment/17" : $"it's/{number}")));

        sent.Select(signal => signal.Wakes).ShouldBe(Enumerable.Range(0, 40).Select(number => number % 2 == 0 ? 1L : 0));
        (await FindWakingAsync()).ShouldBe(Enumerable.Range(1, 20).Select(number => (long)number));
    }

    [Fact]
    public async Task Repeated_signals_do_not_disturb_those_that_are_sent_with_them()
    {
        await SendAsync("s0");

        var sent = await Task.WhenAll(Enumerable.Range(0, 40).Select(number => _signals.AddAsync(NewSignal($"s{number / 2}"), "1"u8.ToArray(), default)));

        sent.Where(one => one.IsNew).Select(one => one.Signal.Id).ShouldBe(Enumerable.Range(1, 19).Select(number => $"s{number}"));
        (await _signals.CountAsync("", [], Now, default)).ShouldBe(20);
    }

    [Fact]
    public async Task Tasks_on_two_nodes_that_compete_for_signals_get_one_each()
    {
        SignalStore[] nodes = [_signals, new(_database, new PayloadStore(_database))];
        var sent = await Task.WhenAll(Enumerable.Range(0, 30).Select(number => SendAsync($"s{number}", $"payment/{number % 5}")));

        var taken = await Task.WhenAll(Enumerable.Range(0, 30).Select(async number =>
        {
            var (node, task) = (nodes[number % 2], $"t{number}");
            while (await node.FindAsync($"payment/{number % 5}", task, Now, default) is { } offer)
                if (await node.TryTakeAsync(offer, task, "wait 1", Encoding.UTF8.GetBytes(offer.Id), default)) break;

            var id = Encoding.UTF8.GetString((await node.FindOutcomeAsync(task, "wait 1", default)).ShouldNotBeNull());
            (await node.FindSentAsync(id, default))!.TakenBy.ShouldBe(task);
            return id;
        }));

        taken.ShouldBe(sent.Select(signal => signal.Id), ignoreOrder: true);
    }

    [Fact]
    public async Task A_task_does_not_get_a_deleted_signal_whose_id_was_used_again()
    {
        await SendAsync("a");
        var deleted = (await _signals.FindAsync("payment/17", "t1", Now, default))!;
        await _signals.DeleteAsync("a", default);
        await _signals.AddAsync(NewSignal("a", "payment/18") with { SentAt = Now.ToUnixTimeMilliseconds() + 1 }, "1"u8.ToArray(), default);

        (await TakeAsync(deleted, "t1", "wait 1")).ShouldBeFalse();
    }

    [Fact]
    public async Task Large_content_is_read_only_when_it_is_needed()
    {
        var content = Encoding.UTF8.GetBytes(new string('1', 20_000));
        await _signals.AddAsync(NewSignal("a"), content, default);

        var offer = (await _signals.FindAsync("payment/17", "t1", Now, default))!;

        offer.Stored.ShouldBeNull();
        (await _signals.FindContentAsync(offer, default)).ShouldBe(content);
    }

    /// <summary>The coordinator looks twice a second, and many tasks may wait.</summary>
    [Fact]
    [NotUnder(Profile.Postgres, "It reads SQLite's plan of a query.")]
    public async Task Looking_for_tasks_to_wake_reads_no_others()
    {
        var plan = await QueryPlan.ReadAsync(_database, db => SignalTables.FindWakingAsync(db, 1000));

        plan.ShouldHaveSingleItem().ShouldEndWith("USING COVERING INDEX signal_waits_signal");
    }

    private async Task<SignalRow> SendAsync(string id, string topic = "payment/17", bool forAll = false) =>
        (await _signals.AddAsync(NewSignal(id, topic, forAll), Encoding.UTF8.GetBytes($"\"{id}\""), default)).Signal;

    private static SignalRow NewSignal(string id, string topic = "payment/17", bool forAll = false) => new()
    {
        Id = id, Topic = topic, ForAll = forAll ? 1 : 0, SentAt = Now.ToUnixTimeMilliseconds(), KeptUntil = (Now + Day).ToUnixTimeMilliseconds(),
    };

    private Task<bool> TakeAsync(OfferedSignal signal, string taskId, string step) => _signals.TryTakeAsync(signal, taskId, step, "1"u8.ToArray(), default);

    private Task SleepAsync(params int[] numbers) => _database.WriteAsync([.. _tables.AddWaits([.. numbers.Select(number => new TaskInfo
    {
        Number = number, Request = new TaskRequest { Id = $"t{number}" }, AwaitedSignals = { "payment/17" },
    })])]);

    private Task WakeAsync(params long[] numbers) => _database.WriteAsync([.. _tables.RemoveWaits(numbers)]);

    private async Task<List<long>> FindWakingAsync() => [.. (await _database.ReadAsync(db => SignalTables.FindWakingAsync(db, 1000))).Order()];
}
