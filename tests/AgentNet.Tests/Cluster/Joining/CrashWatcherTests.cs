using System.Net;
using System.Net.Sockets;
using AgentNet.Joining;

namespace AgentNet.Tests.Joining;

public sealed class CrashWatcherTests : IDisposable
{
    private readonly Socket _port = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public CrashWatcherTests() => _port.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    public void Dispose() => _port.Dispose();

    [Fact]
    public async Task The_port_of_a_frozen_process_is_open()
    {
        _port.Listen();

        (await IsClosedAsync(TimeSpan.FromMilliseconds(200))).ShouldBeFalse();
    }

    [Fact]
    public async Task The_port_behind_a_proxy_is_closed_if_the_proxy_hangs_up()
    {
        _port.Listen();
        var isClosed = IsClosedAsync(TimeSpan.FromMinutes(1));

        (await _port.AcceptAsync()).Dispose();

        (await isClosed).ShouldBeTrue();
    }

    [Fact]
    public async Task A_port_without_a_listener_is_closed() => (await IsClosedAsync(TimeSpan.FromMinutes(1))).ShouldBeTrue();

    private Task<bool> IsClosedAsync(TimeSpan timeout) => CrashWatcher.IsClosedAsync("127.0.0.1", ((IPEndPoint)_port.LocalEndPoint!).Port, timeout);
}
