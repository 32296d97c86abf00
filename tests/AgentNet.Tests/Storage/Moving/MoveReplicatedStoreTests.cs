using AgentNet.Storage;
using AgentNet.Storage.Moving;
using AgentNet.Storage.Replication;
using Microsoft.Extensions.Logging.Abstractions;
using static AgentNet.Tests.Storage.Moving.MovingStores;

namespace AgentNet.Tests.Storage.Moving;

[Trait("Speed", "Slow")]
public sealed class MoveReplicatedStoreTests : IDisposable
{
    private readonly MovingStores _stores = new();
    private readonly AgentNetOptions[] _nodes;

    public MoveReplicatedStoreTests() => _nodes = [.. Enumerable.Range(0, 3).Select(ReplicaSet.Of(_stores.Folder("replicas").DataFolder).OptionsOf)];

    public void Dispose() => _stores.Dispose();

    [FactIf(Has.SecondLoopback)]
    public async Task A_store_moves_to_replicas_and_away_through_one_that_is_behind()
    {
        _stores.Fill();
        Move(_stores.First, _nodes[0]);
        await UseAsync([0, 1, 2], (database, _) =>
        {
            database.Initialize();
            Should.Throw<AgentNetException>(() => Move(_nodes[0], _stores.Second)).Code.ShouldBe("store-in-use");
        });
        await UseAsync([0, 1], (database, _) => database.Write([StoredSettings.Save("missed", "by the third")]));
        var rows = Read(_nodes[0]);
        Read(_nodes[2]).ShouldNotBe(rows);
        Should.Throw<AgentNetException>(() => Move(new() { DataFolder = _nodes[2].DataFolder }, _stores.Second)).Message.ShouldContain("newer data");

        var assistant = Task.Run(() => new StoreMover(_ => { }, default).Assist(_nodes[1]));
        await Task.WhenAll(assistant, Task.Run(() => Move(_nodes[2], _stores.Second))).WaitAsync(TimeSpan.FromMinutes(2));

        Read(_stores.Second).ShouldBe(rows);
        await UseAsync([0, 1], (database, _) => Should.Throw<AgentNetException>(database.Initialize).Code.ShouldBe("store-moved"));
    }

    [FactIf(Has.SecondLoopback)]
    public async Task A_store_does_not_move_while_the_nodes_of_other_replicas_run()
    {
        await UseAsync([0, 1, 2], (database, _) => database.Initialize());
        await UseAsync([0, 1], (_, replicas) =>
        {
            replicas.IsInNetwork = true;
            Should.Throw<AgentNetException>(() => Move(_nodes[2], _stores.Second)).Code.ShouldBe("store-in-use");
        });
    }

    /// <summary>Runs some replicas, and uses the first.</summary>
    private async Task UseAsync(int[] indexes, Action<Database, ReplicatedStore> use)
    {
        var databases = Array.ConvertAll(indexes, index => new Database(_nodes[index]));
        var replicas = Array.ConvertAll(indexes, index => new ReplicatedStore(ReplicaSettings.Read(_nodes[index], certificate: null), NullLogger.Instance));
        try
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            await Task.WhenAll(databases.Zip(replicas, (database, replica) => Task.Run(() => database.Connect(replica, limit.Token))));
            await Task.Run(() => use(databases[0], replicas[0]));
        }
        finally
        {
            foreach (var replica in replicas) await replica.DisposeAsync();
            foreach (var database in databases) database.Dispose();
        }
    }
}
