using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using AgentNet.Messages;
using AgentNet.Storage.Replication;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;

namespace AgentNet.Tests.Storage.Replication;

[Trait("Speed", "Slow")]
public sealed class ReplicaCopyTests : IAsyncLifetime
{
    private const int Megabytes = 20;
    private const string Content = "SELECT COUNT(*) || ' ' || group_concat(hex(substr(data, -8)), '') FROM items";

    private readonly CancellationToken _patience = new CancellationTokenSource(TimeSpan.FromMinutes(2)).Token;
    private readonly TemporaryFolder _folder = new();
    private readonly TestReplica _sender;
    private readonly List<Task> _serving = [];
    private TestReplica _receiver;
    private long _sentBytes;

    /// <summary>Runs before the sender sends anything.</summary>
    private Func<Task> _link = () => Task.CompletedTask;

    public ReplicaCopyTests()
    {
        _sender = new TestReplica(_folder["sender"]);
        _receiver = new TestReplica(_folder["receiver"], ConnectAsync);
    }

    public async Task InitializeAsync()
    {
        await _sender.File.FormAsync();
        await _sender.WriteAsync($"CREATE TABLE items(id INTEGER PRIMARY KEY, data BLOB)");
        for (var id = 0; id < Megabytes; id++) await PutAsync(id);
    }

    public async Task DisposeAsync()
    {
        await _receiver.DisposeAsync();
        await Task.WhenAll(_serving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await _sender.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_store_that_changes_all_the_time_is_copied_as_it_was_at_one_entry()
    {
        var contents = new Dictionary<long, string?> { [_sender.File.LastEntry] = _sender.Read(Content) };
        var messages = 0;
        _link = async () =>
        {
            if (++messages % 100 > 0) return;

            await PutAsync(messages / 100 % (Megabytes + 3));
            contents[_sender.File.LastEntry] = _sender.Read(Content);
        };

        await CopyAsync();

        _receiver.File.LastEntry.ShouldBeInRange(contents.Keys.Min() + 1, contents.Keys.Max() - 1, "entries were applied before and during the last pass");
        _receiver.Read(Content).ShouldBe(contents[_receiver.File.LastEntry]);
        _receiver.Read("PRAGMA integrity_check").ShouldBe("ok");
        Directory.GetFiles(_folder.Path, "copy-*", SearchOption.AllDirectories).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_copy_continues_after_a_restart_and_shows_its_progress()
    {
        _link = () => _sentBytes > 15 << 20 ? throw new IOException("The sender dies.") : Task.CompletedTask;
        while (_receiver.Receiver.Progress?.Problem is null) await TryCopyAsync();
        _receiver.Receiver.Progress.ReceivedBytes.ShouldBeInRange(14 << 20, 16 << 20);
        _receiver.Receiver.Progress.Bytes.ShouldBeGreaterThan(16 << 20);

        await _receiver.DisposeAsync();
        _receiver = new TestReplica(_folder["receiver"], ConnectAsync);
        _link = () => Task.CompletedTask;
        await CopyAsync();

        _receiver.Read(Content).ShouldBe(_sender.Read(Content));
        _sentBytes.ShouldBeLessThan((Megabytes + 2) << 20);
        _receiver.Receiver.Progress.ShouldBeNull();
    }

    [Fact]
    public async Task The_whole_file_from_an_old_leader_is_refused_with_the_step_to_take()
    {
        await Should.ThrowAsync<IOException>(() => _receiver.Receiver.ReadOfferAsync(new WholeFile(), _patience));

        _receiver.Lines.ShouldHaveSingleItem().Text.ShouldEndWith("(release-too-old)");
    }

    [Fact]
    public async Task A_receiver_without_room_says_so_once_and_continues_when_it_has_room()
    {
        _receiver.Disk.Reserve = long.MaxValue / 2;

        while (!_receiver.Receiver.LacksRoom) await TryCopyAsync();
        (await TryCopyAsync()).ShouldBeFalse();

        _receiver.Lines.Where(line => line.Level >= LogLevel.Warning).ShouldHaveSingleItem().Text.ShouldContain("has no room for a copy");
        _serving.Count.ShouldBe(1);

        _receiver.Disk.Reserve = 0;
        await CopyAsync();
        _receiver.Read(Content).ShouldBe(_sender.Read(Content));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_open_connection_sees_the_new_content(bool isInUse)
    {
        await CopyAsync();
        _receiver.File.IsInUse = isInUse;
        using var reader = ReplicaFile.Open(_receiver.FilePath);
        using var command = reader.CreateCommand();
        command.CommandText = Content;
        command.ExecuteScalar();

        await PutAsync(Megabytes);
        await CopyAsync();

        command.ExecuteScalar().ShouldBe(_sender.Read(Content));
    }

    [Fact]
    public async Task A_replica_whose_file_is_ahead_of_its_log_needs_no_second_copy()
    {
        await CopyAsync(index: 1);
        var sent = _sentBytes;

        await CopyAsync();

        _sentBytes.ShouldBe(sent);
        _receiver.File.Snapshot!.Index.ShouldBe(_sender.File.LastEntry);
    }

    [Fact]
    public async Task A_pinned_file_does_not_change_until_the_disk_is_nearly_full()
    {
        var content = await _sender.File.OpenContentAsync(_patience);
        using var pin = await _sender.File.PinAsync(_patience);
        var before = Hash();

        for (var id = 0; id < 10; id++) await PutAsync(id);

        Hash().ShouldBe(before);
        pin.Confirm();

        _sender.Disk.Reserve = long.MaxValue / 2;
        await Wait.UntilAsync(() => Hash(), value => value != before);
        Should.Throw<IOException>(pin.Confirm);

        string Hash()
        {
            var bytes = new byte[RandomAccess.GetLength(content)];
            RandomAccess.Read(content, bytes, 0);
            return Convert.ToHexString(SHA256.HashData(bytes));
        }
    }

    private Task PutAsync(int id) => _sender.WriteAsync($"INSERT OR REPLACE INTO items(id, data) VALUES ({id}, {RandomNumberGenerator.GetBytes(1 << 20)})");

    /// <summary>Sends the snapshot again and again, as the leader does.</summary>
    private async Task CopyAsync(long? index = null)
    {
        index ??= _sender.File.LastEntry;
        while (!await TryCopyAsync(index)) _patience.ThrowIfCancellationRequested();
    }

    private async Task<bool> TryCopyAsync(long? index = null)
    {
        index ??= _sender.File.LastEntry;
        try
        {
            await _receiver.Log.AppendAsync<IRaftLogEntry>(_sender.Sender.CreateSnapshot(term: 1), index.Value, _patience);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task<ReplicaConnection> ConnectAsync(string address, CancellationToken cancellationToken)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(listener.LocalEndpoint, cancellationToken);
        _serving.Add(ServeAsync(new ReplicaConnection(new Link(await listener.AcceptSocketAsync(cancellationToken), this), remote: null)));
        return new ReplicaConnection(new NetworkStream(socket, ownsSocket: true), remote: null);
    }

    private async Task ServeAsync(ReplicaConnection connection)
    {
        await using var closing = connection;
        await connection.ReceiveAsync(ReplicaRequest.Parser, _patience);
        await connection.SendAsync(new ReplicaReply { IsDone = true }, _patience);
        await _sender.Sender.ServeAsync(connection, _patience);
    }

    private sealed class WholeFile : IRaftLogEntry
    {
        public long Term => 1;

        public long? Length => null;

        public bool IsReusable => true;

        public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
            where TWriter : IAsyncBinaryWriter => throw new InvalidOperationException("The file must not be read.");
    }

    private sealed class Link(Socket socket, ReplicaCopyTests test) : NetworkStream(socket, ownsSocket: true)
    {
        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await test._link();
            test._sentBytes += buffer.Length;
            await base.WriteAsync(buffer, cancellationToken);
        }
    }
}
