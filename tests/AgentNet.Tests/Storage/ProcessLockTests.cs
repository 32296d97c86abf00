using AgentNet.Storage;
using Akka.Actor;
using Akka.Cluster;

namespace AgentNet.Tests.Storage;

public sealed class ProcessLockTests : IDisposable
{
    private readonly StoreFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(17)]
    [InlineData(-17)]
    public async Task Other_nodes_see_the_lock_of_a_process_until_it_ends(int id)
    {
        var database = _folder.CreateDatabase();
        database.Initialize();
        using var storeLock = new StoreLock(database);
        using var own = new ProcessLock(database, storeLock);
        using var other = new ProcessLock(database, new StoreLock(database));
        storeLock.Take(formsNetwork: true);

        own.Take(Node(id));

        await Wait.UntilAsync(() => other.IsHeldAsync(Node(id), CancellationToken.None));
        (await other.IsHeldAsync(Node(id + 1), CancellationToken.None)).ShouldBeFalse();
        (await other.IsHeldAsync(Node(id), CancellationToken.None)).ShouldBeTrue("Asking must not release it.");

        own.Dispose();
        storeLock.Dispose();
        await Wait.UntilAsync(async () => !await other.IsHeldAsync(Node(id), CancellationToken.None));
    }

    private static UniqueAddress Node(int id) => new(Address.Parse("akka.tcp://agentnet@127.0.0.1:4053"), id);
}
