using System.Collections.Concurrent;
using AgentNet.Storage;
using AgentNet.Storage.Replication;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Tests.Profiles;

/// <summary>The three replicas of a test's store. The test's nodes have as many of them as there are nodes. The others run without a node.</summary>
internal sealed class ReplicaSet
{
    private const int Size = 3;
    private const int FirstPort = 24053;

    private static readonly ConcurrentDictionary<string, ReplicaSet> ByFolder = [];

    // Each set has a loopback address of its own, so that tests need not find free ports.
    private readonly string _host = $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(256)}.{Random.Shared.Next(1, 255)}";
    private readonly string _folder;
    private readonly bool[] _hasNode = new bool[Size];
    private readonly BareReplica?[] _bare = new BareReplica?[Size];
    private readonly Lock _lock = new();

    private ReplicaSet(string folder) => _folder = folder;

    public static ReplicaSet Of(string folder) => ByFolder.GetOrAdd(Path.GetFullPath(folder), path => new ReplicaSet(path));

    /// <summary>Gives a node one of the replicas, until its host is disposed.</summary>
    public void Add(IHostApplicationBuilder builder)
    {
        int index;
        lock (_lock)
        {
            index = Array.IndexOf(_hasNode, false);
            if (index < 0) throw new InvalidOperationException($"A replicated store has at most {Size} nodes here. Mark the test with [NotUnder].");
            SetHasNode(index, true);
        }

        var options = OptionsOf(index);
        builder.Configuration["AgentNet:Database"] = options.Database;
        builder.Configuration["AgentNet:DataFolder"] = options.DataFolder;
        builder.Configuration["AgentNet:Host"] = options.Host;
        builder.Configuration["AgentNet:Port"] = $"{options.Port}";
        for (var seed = 0; seed < Size; seed++) builder.Configuration[$"AgentNet:Seeds:{seed}"] = options.Seeds[seed];

        // The host creates it before the node's services, and so disposes of it after them.
        builder.Services.AddHostedService(_ => new Membership(this, index));
    }

    /// <summary>Opens the store without a node, through the first replica. Disposing of the second value stops all replicas.</summary>
    public (Database Database, IDisposable Replicas) Connect()
    {
        lock (_lock) SetHasNode(0, true);
        var options = OptionsOf(0);
        var store = new ReplicatedStore(ReplicaSettings.Read(options, certificate: null), NullLogger.Instance);
        var database = new Database(options);
        database.Connect(store, CancellationToken.None);
        return (database, new Membership(this, 0, store));
    }

    private void SetHasNode(int index, bool hasNode)
    {
        _hasNode[index] = hasNode;
        for (var one = 0; one < Size; one++)
        {
            if (!_hasNode[one] && _hasNode.Contains(true))
            {
                _bare[one] ??= new BareReplica(ReplicaSettings.Read(OptionsOf(one), certificate: null));
            }
            else
            {
                _bare[one]?.Dispose();
                _bare[one] = null;
            }
        }
    }

    public AgentNetOptions OptionsOf(int index) => new()
    {
        Database = AgentNetOptions.ReplicatedDatabase,
        DataFolder = index == 0 ? _folder : Path.Combine(_folder, $"replica-{index}"),
        Host = _host,
        Port = FirstPort + (2 * index),
        Seeds = [.. Enumerable.Range(0, Size).Select(seed => $"{_host}:{FirstPort + (2 * seed)}")],
    };

    private sealed class Membership(ReplicaSet set, int index, ReplicatedStore? store = null) : BackgroundService
    {
        public override void Dispose()
        {
            if (store is not null) Task.Run(() => store.DisposeAsync().AsTask()).GetAwaiter().GetResult();
            lock (set._lock) set.SetHasNode(index, false);
            base.Dispose();
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    private sealed class BareReplica : IDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly ReplicatedStore _store;
        private readonly Task _starting;

        public BareReplica(ReplicaSettings settings)
        {
            _store = new ReplicatedStore(settings, NullLogger.Instance);
            _starting = Task.Run(() => _store.StartAsync(_stop.Token));
        }

        public void Dispose() => Task.Run(async () =>
        {
            await _stop.CancelAsync();
            await _starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _store.DisposeAsync();
            _stop.Dispose();
        }).GetAwaiter().GetResult();
    }
}
