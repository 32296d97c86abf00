using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Tests.Tasks;

public sealed class CoordinatorJournalTests
{
    [Fact]
    public async Task Readers_of_the_same_moment_share_turns_and_each_gets_its_own_part()
    {
        using var database = Database.CreateInMemory(TimeProvider.System);
        database.Initialize();
        database.Write([$"CREATE TABLE journal(persistence_id, sequence_number, message, manifest, identifier, created, deleted, writer_uuid)"]);
        var journal = new CoordinatorJournal(database);
        long[] stored = [1, 2, 3, 7, 8];
        await journal.WriteAsync([.. stored.Select(sequence => new Turn { Sequence = sequence })], default);

        var read = await journal.ReadAllAsync([2, 0, 1, 3, 7, 8, 1]);

        read.Select(turns => string.Join(' ', turns.Select(turn => turn.Sequence))).ShouldBe(["3", "7 8", "2 3", "7 8", "8", "", "2 3"]);
        read[0][0].ShouldBeSameAs(read[2][1]);
    }
}
