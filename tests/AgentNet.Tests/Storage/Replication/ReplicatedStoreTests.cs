using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Net;
using AgentNet.Common;
using AgentNet.Security;
using AgentNet.Storage;
using AgentNet.Storage.Replication;
using AgentNet.Storage.Sqlite;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Tests.Storage.Replication;

[Trait("Speed", "Slow")]
public sealed class ReplicatedStoreTests : IAsyncLifetime
{
    private readonly CancellationToken _patience = new CancellationTokenSource(TimeSpan.FromMinutes(2)).Token;

    private readonly TemporaryFolder _folder = new();
    private string[] _addresses = FindAddresses(IPAddress.Loopback);
    private NodeCertificate? _certificate;
    private readonly ReplicatedStore?[] _stores = new ReplicatedStore?[3];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var store in _stores) await (store?.DisposeAsync() ?? default);
        _folder.Dispose();
    }

    [Fact]
    public async Task Each_replica_accepts_writes_and_all_have_the_same_data()
    {
        await StartAsync(0, 1, 2);
        await _stores[0]!.WriteAsync([$"CREATE TABLE items(id TEXT PRIMARY KEY, value BLOB)"], _patience);
        object[][] rows = [["a", new byte[] { 1, 2 }], ["b'", "text"]];
        (await _stores[1]!.WriteAsync([$"INSERT INTO items(id, value) VALUES {rows}"], _patience)).ShouldBe(2);
        (await _stores[2]!.WriteAsync([$"UPDATE items SET value = {"täxt'"} WHERE id = {"b'"}"], _patience)).ShouldBe(1);

        foreach (var node in Enumerable.Range(0, 3))
        {
            await _stores[node]!.CatchUpAsync(_patience);
            Read(node, "SELECT group_concat(id || hex(value), ' ') FROM items").ShouldBe("a0102 b'74C3A4787427");
        }
    }

    [Fact]
    public async Task Nodes_that_start_together_create_the_tables_once()
    {
        var databases = await Task.WhenAll(Enumerable.Range(0, 3).Select(node => Task.Run(() =>
        {
            var database = new Database(new AgentNetOptions { Database = "replicated", DataFolder = FolderOf(node) });
            database.Connect(_stores[node] = new ReplicatedStore(SettingsOf(node), NullLogger.Instance), _patience);
            return database;
        })));

        await Task.WhenAll(databases.Select(database => Task.Run(database.Initialize)));

        foreach (var database in databases) database.Dispose();
        databases.Select(database => database.StoreId).Distinct().ShouldHaveSingleItem();
        Read(2, "SELECT COUNT(is_held) || '' FROM tasks, journal").ShouldBe("0");
    }

    [Fact]
    public async Task Conditions_and_refused_statements_have_the_same_result_as_in_a_local_store()
    {
        await StartAsync(0, 1, 2);
        await AddTableAsync();
        var add = (string id) => (Statement)$"INSERT INTO items(id) VALUES ({id})";

        (await _stores[0]!.WriteAsync([], _patience)).ShouldBe(0);
        (await _stores[0]!.WriteAsync([add("a"), Statement.MustChange($"DELETE FROM items WHERE id = {"missing"}")], _patience)).ShouldBe(0);
        (await _stores[1]!.WriteAsync([add("b")], _patience)).ShouldBe(1);
        foreach (var store in _stores)
        {
            var refusal = await Should.ThrowAsync<SqliteException>(() => store!.WriteAsync([add("c"), add("b")], _patience));
            refusal.SqliteErrorCode.ShouldBe(SQLitePCL.raw.SQLITE_CONSTRAINT);
        }

        await _stores[2]!.CatchUpAsync(_patience);
        Read(2, "SELECT group_concat(id) FROM items").ShouldBe("b");
    }

    [Fact]
    public async Task A_leader_that_has_ended_is_replaced_before_the_usual_timeout_and_the_next_one_stays()
    {
        await StartAsync(0, 1, 2);
        await AddTableAsync();

        // The usual timeout is at least 3 s. On a busy machine, an early election may take that long too.
        for (var id = 0; await ReplaceLeaderAsync(id) > TimeSpan.FromSeconds(2.5); id++) id.ShouldBeLessThan(4);

        // An idle leader is silent for longer than the timeout of an early election.
        var terms = _stores.Select(store => (store!.Status.Term, store.Status.Leader)).ToList();
        for (var look = 0; look < 200; look++)
        {
            await Task.Delay(20);
            _stores.Select(store => (store!.Status.Term, store.Status.Leader)).ShouldBe(terms);
        }

        async Task<TimeSpan> ReplaceLeaderAsync(int id)
        {
            var leader = Array.FindIndex(_stores, store => store!.Status.IsLeader);
            await InsertAsync(leader, $"before {id}");
            var clock = Stopwatch.StartNew();
            await StopAsync(leader);
            await InsertAsync((leader + 1) % 3, $"after {id}");
            var took = clock.Elapsed;
            await StartAsync(leader);
            return took;
        }
    }

    [Fact]
    public async Task Writes_take_effect_once_although_the_leader_stops()
    {
        await StartAsync(0, 1, 2);
        await AddTableAsync();
        var leader = Array.FindIndex(_stores, store => store!.Status.IsLeader);
        var acknowledged = new ConcurrentBag<string>();
        var isOver = false;
        var clients = Enumerable.Range(0, 8).Select(async client =>
        {
            var store = _stores[(leader + 1 + (client % 2)) % 3]!;
            for (var number = 0; !Volatile.Read(ref isOver); number++)
            {
                // A second insertion of the same row would fail.
                await store.WriteAsync([$"INSERT INTO items(id) VALUES ({$"{client}-{number}"})"], _patience);
                acknowledged.Add($"{client}-{number}");
            }
        }).ToArray();

        await Wait.UntilAsync(() => acknowledged.Count, count => count > 100);
        await StopAsync(leader);
        var before = acknowledged.Count;
        await Wait.UntilAsync(() => acknowledged.Count, count => count > before + 100);
        Volatile.Write(ref isOver, true);
        await Task.WhenAll(clients);

        await StartAsync(leader);
        foreach (var node in Enumerable.Range(0, 3))
        {
            await _stores[node]!.CatchUpAsync(_patience);
            Read(node, "SELECT group_concat(id, ' ') FROM (SELECT id FROM items ORDER BY id)").ShouldBe(string.Join(' ', acknowledged.Order(StringComparer.Ordinal)));
        }
    }

    [Fact]
    public async Task An_emptied_disk_gets_a_copy_before_it_counts()
    {
        await StartAsync(0, 1, 2);
        await AddTableAsync();
        await _stores[0]!.WriteAsync([$"INSERT INTO items(id) VALUES ({"a"})"], _patience);

        await StopAsync(0);
        Directory.Delete(FolderOf(0), recursive: true);
        await StartAsync(0);
        await StopAsync(1);

        await _stores[0]!.CatchUpAsync(_patience);
        Read(0, "SELECT group_concat(id) FROM items").ShouldBe("a");
        (await _stores[2]!.WriteAsync([$"INSERT INTO items(id) VALUES ({"b"})"], _patience)).ShouldBe(1);
    }

    [Fact]
    public async Task The_others_see_why_a_replica_gets_no_copy()
    {
        await StartAsync(0, 1, 2);
        await AddTableAsync();
        await StopAsync(2);
        Directory.Delete(FolderOf(2), recursive: true);

        // The disk fills up after the node has checked it at its start.
        _stores[2] = new ReplicatedStore(SettingsOf(2), NullLogger.Instance);
        var started = _stores[2]!.StartAsync(_patience);
        Fill(2);

        await Wait.UntilAsync(() => _stores[0]!.Status.Members[2].Copy?.Problem?.Contains("has no room for a copy"), value => value == true);
        (await InsertAsync(0, "a")).ShouldBe(1);

        _stores[2]!.Disk.Reserve = 0;
        await started;
        Read(2, "SELECT group_concat(id) FROM items").ShouldBe("a");
    }

    [Fact]
    public async Task The_store_of_a_single_node_becomes_the_first_replica()
    {
        Directory.CreateDirectory(FolderOf(1));
        using (var single = new SqliteWriter($"Data Source={FolderOf(1)}/agentnet.db")) await single.WriteAsync([$"CREATE TABLE items(id TEXT PRIMARY KEY)", $"INSERT INTO items(id) VALUES ({"old"})"], _patience);

        await StartAsync(0, 1, 2);

        foreach (var node in Enumerable.Range(0, 3)) Read(node, "SELECT group_concat(id) FROM items").ShouldBe("old");
    }

    [Fact]
    public async Task A_late_replica_gets_a_copy_when_the_log_no_longer_has_what_it_lacks()
    {
        await StartAsync(0, 1, 2);
        await _stores[0]!.WriteAsync([$"CREATE TABLE items(id INTEGER PRIMARY KEY, data BLOB)"], _patience);
        await StopAsync(2);
        await Task.WhenAll(Enumerable.Range(0, 70).Select(number =>
        {
            object[][] row = [[number, new byte[1 << 20]]];
            return _stores[0]!.WriteAsync([$"INSERT INTO items(id, data) VALUES {row}"], _patience);
        }));

        await StartAsync(2);

        Read(2, "SELECT COUNT(*) FROM items").ShouldBe("70");
        Read(2, "SELECT snapshot_entry > 1 FROM replica").ShouldBe("1");
    }

    [Fact]
    public async Task Replicas_with_certificates_accept_no_connection_without_one()
    {
        _addresses = FindAddresses(IPAddress.IPv6Loopback);
        _certificate = new NodeCertificate(
            new AgentNetOptions { Certificate = new CertificateFolder(_folder["certificates"]).Issue(["::1"], TimeSpan.FromDays(1)) }, TimeProvider.System, NullLogger<NodeCertificate>.Instance);
        await StartAsync(0, 1, 2);
        await AddTableAsync();
        await StopAsync(2);

        _certificate = null;
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        _stores[2] = new ReplicatedStore(SettingsOf(2), NullLogger.Instance);
        await Should.ThrowAsync<OperationCanceledException>(() => _stores[2]!.StartAsync(limit.Token));
    }

    [Fact]
    public async Task The_folder_of_another_network_is_refused()
    {
        await StartAsync(0, 1, 2);
        await StopAsync(2);
        var other = Path.Combine(FolderOf(2), "agentnet.db");
        using (var file = new SqliteWriter($"Data Source={other}")) await file.WriteAsync([$"UPDATE replica SET network = {"other"}"], _patience);

        (await Should.ThrowAsync<AgentNetException>(() => StartAsync(2))).Code.ShouldBe("store-mismatch");
    }

    [Fact]
    public async Task Two_stores_are_not_mixed()
    {
        foreach (var node in new[] { 0, 1 })
        {
            Directory.CreateDirectory(FolderOf(node));
            using var single = new SqliteWriter($"Data Source={FolderOf(node)}/agentnet.db");
            await single.WriteAsync([$"CREATE TABLE items(id TEXT PRIMARY KEY)"], _patience);
        }

        var (second, empty) = (StartAsync(1), StartAsync(2));
        (await Should.ThrowAsync<AgentNetException>(() => StartAsync(0))).Code.ShouldBe("store-exists");
        (await Should.ThrowAsync<AgentNetException>(() => second)).Code.ShouldBe("store-exists");
        empty.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public async Task Without_a_majority_nothing_is_written()
    {
        await StartAsync(0, 1, 2);
        await AddTableAsync();
        await _stores[2]!.CatchUpAsync(_patience);
        await StopAsync(0);
        await StopAsync(1);

        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await Should.ThrowAsync<OperationCanceledException>(() => _stores[2]!.WriteAsync([$"INSERT INTO items(id) VALUES ({"a"})"], limit.Token));
        Read(2, "SELECT COUNT(*) FROM items").ShouldBe("0");
    }

    [Fact]
    public async Task Replicas_know_whether_another_node_is_in_a_network()
    {
        await StartAsync(0, 1, 2);
        (await _stores[0]!.AreOthersInNetworkAsync(_patience)).ShouldBeFalse();

        _stores[0]!.IsInNetwork = true;

        (await _stores[0]!.AreOthersInNetworkAsync(_patience)).ShouldBeFalse();
        (await _stores[1]!.AreOthersInNetworkAsync(_patience)).ShouldBeTrue();
    }

    [Fact]
    public async Task The_others_continue_without_a_node_whose_disk_is_full()
    {
        await StartAsync(0, 1, 2);
        await AddTableAsync();
        var full = Array.FindIndex(_stores, store => store!.Status.IsLeader);

        Fill(full);

        (await _stores[full]!.Ended.WaitAsync(_patience)).ShouldContain(FolderOf(full));
        (await Should.ThrowAsync<ReplicaException>(() => InsertAsync(full, "a"))).Message.ShouldContain(FolderOf(full));
        (await InsertAsync((full + 1) % 3, "a")).ShouldBe(1);
    }

    [Fact]
    public async Task A_majority_of_full_disks_refuses_writes_until_there_is_space()
    {
        await StartAsync(0, 1, 2);
        await AddTableAsync();

        Fill(0, 1);
        var unfinished = InsertAsync(2, "unfinished");

        await Wait.UntilAsync(() => _stores, value => value.All(store => store!.Problem is not null));
        await Should.ThrowAsync<ReplicaException>(unfinished);
        (await Should.ThrowAsync<ReplicaException>(() => InsertAsync(0, "a"))).Message.ShouldContain(FolderOf(0));
        (await Should.ThrowAsync<ReplicaException>(() => InsertAsync(2, "a"))).Message.ShouldContain($"{_addresses[0]} and {_addresses[1]}");

        _stores[0]!.Disk.Reserve = 0;

        await Wait.UntilAsync(() => _stores[2]!.Problem, value => value is null);
        (await InsertAsync(2, "a")).ShouldBe(1);
    }

    private async Task StartAsync(params int[] nodes) => await Task.WhenAll(nodes.Select(async node =>
    {
        _stores[node] = new ReplicatedStore(SettingsOf(node), NullLogger.Instance);
        await _stores[node]!.StartAsync(_patience);
    }));

    private async Task StopAsync(int node)
    {
        await _stores[node]!.DisposeAsync();
        _stores[node] = null;
    }

    private Task<int> AddTableAsync() => _stores[0]!.WriteAsync([$"CREATE TABLE items(id TEXT PRIMARY KEY)"], _patience);

    private Task<int> InsertAsync(int node, string id) => _stores[node]!.WriteAsync([$"INSERT INTO items(id) VALUES ({id})"], _patience);

    private void Fill(params int[] nodes)
    {
        foreach (var node in nodes) _stores[node]!.Disk.Reserve = long.MaxValue / 2;
    }

    private ReplicaSettings SettingsOf(int node) => new(FolderOf(node), _addresses[node], _addresses, _certificate);

    private string FolderOf(int node) => _folder[$"n{node + 1}"];

    private string? Read(int node, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={FolderOf(node)}/agentnet.db;Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar()?.ToString();
    }

    private static string[] FindAddresses(IPAddress host) => [.. Enumerable.Range(Ports.Take(3), 3).Select(port => $"{new IPEndPoint(host, port)}")];
}
