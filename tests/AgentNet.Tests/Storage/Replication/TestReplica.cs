using System.Collections.Concurrent;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Storage.Replication;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace AgentNet.Tests.Storage.Replication;

/// <summary>The file and the log of one replica, without Raft.</summary>
internal sealed class TestReplica : IAsyncDisposable, ILogger
{
    private readonly string _folder;

    public TestReplica(string folder, Func<string, CancellationToken, Task<ReplicaConnection>>? connect = null)
    {
        _folder = folder;
        var own = Directory.CreateDirectory(Path.Combine(folder, "replica")).FullName;
        Disk = new DataDisk(folder);
        Receiver = new CopyReceiver(own, Disk, connect!, this);
        File = new ReplicaFile(folder, Disk, Receiver, new ReplicaMembers(own), this) { FindOtherEntries = () => OtherEntries };
        Sender = new CopySender("sender:1", File, Disk);
    }

    public DataDisk Disk { get; }

    public ReplicaFile File { get; }

    public CopyReceiver Receiver { get; }

    public CopySender Sender { get; }

    public ReplicaLog Log => field ??= new(new WriteAheadLog.Options { Location = Path.Combine(_folder, "replica", "log"), ChunkSize = 1 << 20 }, File, Disk);

    public long[] OtherEntries { get; set; } = [];

    public ConcurrentQueue<(LogLevel Level, string Text)> Lines { get; } = [];

    public string FilePath => Path.Combine(_folder, "agentnet.db");

    /// <summary>Adds an entry, and returns when it is applied.</summary>
    public async Task WriteAsync(params Statement[] write)
    {
        var entry = new ReplicatedWrites { Writes = { write.ToMessage(Guid.NewGuid(), after: File.LastEntry) } };
        var index = await Log.AppendAsync(new BinaryLogEntry { Term = 1, Content = entry.ToByteArray() });
        await Log.CommitAsync(index);
        await Log.WaitForApplyAsync(index);
    }

    public string? Read(string sql)
    {
        using var connection = ReplicaFile.Open(FilePath);
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar()?.ToString();
    }

    public async ValueTask DisposeAsync()
    {
        await Log.DisposeAsync();
        await Receiver.DisposeAsync();
        File.Dispose();
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, Microsoft.Extensions.Logging.EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Lines.Enqueue((logLevel, formatter(state, exception)));
}
