using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;
using CsCheck;
using Google.Protobuf;
using LinqToDB.Data;

namespace AgentNet.Tests.Storage;

public sealed class PayloadStoreTests : IDisposable
{
    private const string TaskId = "greeter-1";   // also the id of an agent
    private static readonly DateTimeOffset Later = DateTimeOffset.UtcNow.AddDays(2);

    private readonly StoreFolder _folder = new();
    private readonly Database _database;
    private readonly PayloadStore _payloads;
    private readonly ConversationStore _conversations;

    public PayloadStoreTests()
    {
        _database = _folder.CreateStore();
        _payloads = new PayloadStore(_database);
        _conversations = new ConversationStore(_database);

        // The tests need only these columns of Akka's tables, which a replicated store has already.
        _database.Write(
        [
            $"DROP TABLE IF EXISTS journal", $"CREATE TABLE journal(persistence_id TEXT, created INTEGER)",
            $"DROP TABLE IF EXISTS snapshot", $"CREATE TABLE snapshot(persistence_id TEXT)",
        ]);
        if (_database.IsPostgres) _database.Write([$"ALTER TABLE journal REPLICA IDENTITY FULL", $"ALTER TABLE snapshot REPLICA IDENTITY FULL"]);
    }

    private enum Happens
    {
        TakesTurn,
        TakesTurnAtEarlierVersion,
        SetsValue,
        SetsValueAtEarlierVersion,
        RemovesValue,
        DiesBeforeItRemembers,
        IsForgotten,
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Large_values_of_the_same_moment_share_commits_and_queries()
    {
        var contents = Enumerable.Range(0, 200).Select(number => Enumerable.Repeat((byte)number, 20_000).ToArray()).ToList();
        var before = _database.Counts.Totals;

        var saved = await Task.WhenAll(contents.Select((content, number) => _payloads.Patient.SaveAsync($"task-{number}", content).AsTask()));
        var read = await Task.WhenAll(saved.Select(payload => _payloads.Patient.ReadAsync(payload).AsTask()));

        Enumerable.Range(0, 200).Count(number => read[number].Span.SequenceEqual(contents[number])).ShouldBe(200);
        (_database.Counts.Totals.Writes - before.Writes).ShouldBeLessThan(100);
        (_database.Counts.Totals.Queries - before.Queries).ShouldBeLessThan(100);
    }

    [Fact]
    public async Task A_refused_task_keeps_the_input_of_another_client_in_the_same_commit()
    {
        await PayloadGroupWriter.WriteAsync(_database, [[new(TaskId, "mine", [1], MustBeNew: false)], [new(TaskId, "theirs", [2], MustBeNew: false)]]);

        await _payloads.DeleteRefusedAsync(TaskId);

        (await _payloads.FindAsync(TaskId, "theirs")).ShouldBe([2]);
    }

    [Fact]
    public async Task Only_earlier_memory_of_a_worker_is_deleted()
    {
        var content = new byte[20_000];
        var result = await _payloads.SaveAsync(TaskId, content);
        Payload[] memories = [await RememberAsync(1, 9), await RememberAsync(1, 10), await RememberAsync(2, 1)];

        await _payloads.DeleteEarlierMemoryAsync(memories[1].Stored, default);

        await Should.ThrowAsync<PermanentTaskException>(async () => await _payloads.ReadAsync(memories[0]));
        foreach (var kept in new[] { result, memories[1], memories[2] }) (await _payloads.ReadAsync(kept)).Length.ShouldBe(content.Length);

        async Task<Payload> RememberAsync(long epoch, long number) =>
            await _payloads.SaveMemoryAsync(new AttemptId { TaskId = TaskId, Token = new Token { Epoch = epoch, Number = number } }, content, default);
    }

    [Fact]
    public Task What_an_agent_remembers_stays_and_nothing_else() =>
        Gen.Select(Gen.Enum<Happens>(), Gen.Int[0, 1], Gen.Int[0, 2]).Array[0, 30].FixedInGate().SampleAsync(async history =>
        {
            string[] ids = ["writer@alice", TaskId];
            AgentState[] agents = [new(), new()];
            foreach (var (happens, at, letter) in history)
            {
                var (id, agent) = (ids[at], agents[at]);

                // Few different contents, so that many are equal.
                var content = Enumerable.Repeat((byte)('a' + letter), 20_000).ToArray();
                switch (happens)
                {
                    case Happens.TakesTurn:
                        await RememberAsync(new ConversationTurn { Output = await SaveAsync(), Session = await SaveAsync() });
                        break;
                    case Happens.TakesTurnAtEarlierVersion:
                        await RememberAsync(new ConversationTurn { Output = await SaveAsEarlierAsync(), Session = await SaveAsEarlierAsync() });
                        break;
                    case Happens.SetsValue: await RememberAsync(new ValueRemembered { Key = "key", Value = await SaveAsync() }); break;
                    case Happens.SetsValueAtEarlierVersion: await RememberAsync(new ValueRemembered { Key = "key", Value = await SaveAsEarlierAsync() }); break;
                    case Happens.RemovesValue: await RememberAsync(new ValueRemembered { Key = "key" }); break;
                    case Happens.DiesBeforeItRemembers: await SaveAsync(); break;
                    case Happens.IsForgotten when AgentId.IsConversation(id):
                        await _conversations.DeleteMemoryAsync(id);
                        agent.Forget();
                        break;
                }

                ValueTask<Payload> SaveAsync() => _payloads.SaveMemoryAsync(id, content);

                // It gave equal content the same name.
                ValueTask<Payload> SaveAsEarlierAsync() => _payloads.SaveAsync(id, content);

                async Task RememberAsync(IMessage happened)
                {
                    if (agent.Apply(happened) is { } replaced) await _conversations.DeletePayloadsAsync(id, [replaced]);
                }
            }

            for (var at = 0; at < ids.Length; at++)
            {
                var needed = agents[at].FindStored();
                var leftovers = (await _conversations.FindPayloadsAsync(ids[at], Later)).Where(name => !needed.Contains(name)).ToList();
                await _conversations.DeletePayloadsAsync(ids[at], leftovers);
                foreach (var payload in agents[at].History.SelectMany(turn => new[] { turn.Output, turn.Session }).Append(agents[at].Find("key")))
                    (await _payloads.ReadAsync(payload)).Length.ShouldBeOneOf(4, 20_000);
                (await _conversations.FindPayloadsAsync(ids[at], Later)).ShouldBe(needed.Where(name => at == 0 || PayloadStore.TimeOf(name) is not null), ignoreOrder: true);
            }

            await _conversations.DeleteMemoryAsync(ids[0]);
            await _conversations.DeletePayloadsAsync(ids[1], await _conversations.FindPayloadsAsync(ids[1], Later));
        }, iter: 10, threads: 1);

    [Fact]
    public async Task Payloads_of_owners_that_do_not_exist_are_deleted_unless_they_are_stored_again()
    {
        var content = new byte[20_000];
        var refused = await _payloads.SaveAsync("refused", content);
        var repeated = await _payloads.SaveAsync("repeated", content);
        var accepted = await _payloads.SaveAsync("accepted", content);
        var writes = await _payloads.FindWritesAsync(Later, limit: 10, CancellationToken.None);
        writes.Select(write => write.Owner).ShouldBe(["accepted", "refused", "repeated"]);

        // A client repeats its request at the moment when the refused one is deleted.
        await Task.Delay(1);
        await _payloads.SaveAsync("repeated", content);
        foreach (var (owner, at) in writes) await _payloads.SettleWriteAsync(owner, at, exists: owner == "accepted", CancellationToken.None);

        (await _payloads.ReadAsync(accepted)).Length.ShouldBe(content.Length);
        (await _payloads.ReadAsync(repeated)).Length.ShouldBe(content.Length);
        (await Should.ThrowAsync<PermanentTaskException>(async () => await _payloads.ReadAsync(refused))).Code.ShouldBe("payload-missing");
        (await _payloads.FindWritesAsync(Later, limit: 10, CancellationToken.None)).Select(write => write.Owner).ShouldBe(["repeated"]);
    }
}
