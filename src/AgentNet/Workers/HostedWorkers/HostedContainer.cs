using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using AgentNet.HostedWorkers;
using AgentNet.Messages;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>A program that runs in a container. It goes on while its engine restarts, if the engine allows that.</summary>
/// <param name="forget">Called when the node no longer needs the container.</param>
internal sealed class HostedContainer(DockerClient client, string name, string worker, HostedWorkerOptions options, SystemInfoResponse engine, Action<string> write, Action forget) : IInstanceProgram
{
    private static readonly TimeSpan TimeToEnd = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TimeToMeasure = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TimeToRead = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _killed = new();
    private string _lastError = "";
    private DateTimeOffset _printedAt;

    /// <summary>Connects the container to its node, if it is a sandbox. The container owns it.</summary>
    public SandboxRelay? Relay { get; set; }

    public bool IsCutOff => Relay is { IsAlive: false };

    /// <summary>What the engine of this machine can limit.</summary>
    private string Limits => (options.Memory is not null, options.Cpu is not null, engine.MemoryLimit, engine.CPUCfsQuota) switch
    {
        (false, false, _, _) => "",
        (true, false, true, _) or (false, true, _, true) or (true, true, true, true) => "container",
        (true, true, true, false) => "container, only for memory",
        (true, true, false, true) => "container, only for processors",
        _ => "none on this node",
    };

    /// <summary>Removes a container, which ends its program.</summary>
    public static async Task RemoveAsync(DockerClient client, string name, CancellationToken cancellationToken = default)
    {
        try
        {
            await client.Containers.RemoveContainerAsync(name, new ContainerRemoveParameters { Force = true, RemoveVolumes = true }, cancellationToken);
        }
        catch (DockerApiException done) when (done.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // Another request has removed it, or does so now.
        }
    }

    public void Describe(HostedInstance report) => (report.Container, report.Limits) = (name, Limits);

    public async Task<string> WaitForEndAsync()
    {
        var exit = WaitForExitAsync();
        if (Relay is null || await Task.WhenAny(exit, Relay.Closed) == exit) return await exit;

        Kill();
        await exit;
        return "The relay of its sandbox has ended, or the container engine has restarted";
    }

    private async Task<string> WaitForExitAsync()
    {
        while (true)
        {
            try
            {
                await FollowAsync();
                var state = (await client.Containers.InspectContainerAsync(name, _killed.Token)).State!;
                if (!state.Running)
                    return state.OOMKilled ? ProgramEnd.ExplainExcess(options.Memory) : ProgramEnd.Explain((int)state.ExitCode, $"AgentNet:HostedWorkers:{worker}:Image", _lastError);
            }
            catch (DockerContainerNotFoundException)
            {
                return "Its container was removed";
            }
            catch (Exception) when (_killed.IsCancellationRequested)
            {
                return "The container engine did not answer when the program was to end";
            }
            catch (Exception failure) when (IsExpected(failure))
            {
                write("The container engine does not answer. The program may go on without it.");
                await WaitForEngineAsync();
            }
        }
    }

    public void Terminate() => _ = SendAsync(client.Containers.StopContainerAsync(name, new ContainerStopParameters { WaitBeforeKillSeconds = (uint)TimeToEnd.TotalSeconds }));

    public void Kill()
    {
        // An engine that does not answer must not keep the node from stopping.
        _killed.CancelAfter(TimeToEnd);
        _ = KillAsync();

        async Task KillAsync()
        {
            // Before Podman removes a container, it gives the program 10 s to stop.
            await SendAsync(client.Containers.KillContainerAsync(name, new ContainerKillParameters()));
            await SendAsync(RemoveAsync(client, name));
        }
    }

    public void CheckMemory(IReadOnlyDictionary<int, SessionUsage> sessions)
    {
        // The engine does.
    }

    public async Task<SessionUsage> MeasureAsync(IReadOnlyDictionary<int, SessionUsage> sessions)
    {
        using var timeout = new CancellationTokenSource(TimeToMeasure);
        var usage = default(SessionUsage);
        try
        {
            await client.Containers.GetContainerStatsAsync(name, new ContainerStatsParameters { Stream = false, OneShot = true }, new Receiver<ContainerStatsResponse>(stats => usage = Read(stats)), timeout.Token);
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            // The state of the instance says what is wrong.
        }

        return usage;
    }

    public async ValueTask DisposeAsync()
    {
        Relay?.Dispose();
        try
        {
            await RemoveAsync(client, name);
            if (options.UsesRelay) await RemoveAsync(client, name + SandboxRelay.NameSuffix);
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            // It is removed before the next one starts.
        }

        forget();
    }

    internal static SessionUsage Read(ContainerStatsResponse stats)
    {
        // Files that the system only keeps in memory until it needs the space. Their name depends on the version of control groups.
        var (memory, details) = (stats.MemoryStats?.Usage ?? 0, stats.MemoryStats?.Stats ?? new Dictionary<string, ulong>());
        if (details.TryGetValue("inactive_file", out var cached) || details.TryGetValue("total_inactive_file", out cached)) memory -= Math.Min(cached, memory);
        return new SessionUsage(TimeSpan.FromMicroseconds((stats.CPUStats?.CPUUsage?.TotalUsage ?? 0) / 1000d), (long)memory, (int)(stats.PidsStats?.Current ?? 0));
    }

    private static bool IsExpected(Exception failure) => failure is DockerApiException or OperationCanceledException or IOException or HttpRequestException or SocketException;

    private static async Task SendAsync(Task request)
    {
        try
        {
            await request;
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            // The program has ended, or the engine does not answer. Then the container is removed later.
        }
    }

    private async Task WaitForEngineAsync()
    {
        while (!_killed.IsCancellationRequested)
        {
            await Task.Delay(TryAgainAfter, _killed.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                await client.System.GetSystemInfoAsync(_killed.Token);
                return;
            }
            catch (Exception failure) when (IsExpected(failure))
            {
                // It is still away.
            }
        }
    }

    /// <summary>Waits until the container has ended, and passes on what it prints meanwhile.</summary>
    private async Task FollowAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_killed.Token);
        var output = ReadOutputAsync(stop.Token);
        try
        {
            await client.Containers.WaitContainerAsync(name, _killed.Token);
        }
        finally
        {
            // Engines sometimes leave the stream open.
            stop.CancelAfter(TimeToRead);
            await output.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReadOutputAsync(CancellationToken cancellationToken)
    {
        // After an interruption, only the lines that are new.
        var since = _printedAt == default ? null : (_printedAt.ToUnixTimeMilliseconds() / 1000m).ToString(CultureInfo.InvariantCulture);
        using var both = await client.Containers.GetContainerLogsAsync(name, new ContainerLogsParameters { Follow = true, ShowStdout = true, ShowStderr = true, Since = since }, cancellationToken);
        var (output, errors) = (new Pipe(), new Pipe());
        var reading = Task.WhenAll(ReadAsync(output, Write), ReadAsync(errors, line => Write(_lastError = line)));
        try
        {
            await both.CopyOutputToAsync(Stream.Null, output.Writer.AsStream(), errors.Writer.AsStream(), cancellationToken);
        }
        finally
        {
            await output.Writer.CompleteAsync();
            await errors.Writer.CompleteAsync();
            await reading;
        }

        static async Task ReadAsync(Pipe pipe, Action<string> write)
        {
            using var reader = new StreamReader(pipe.Reader.AsStream());
            await ProgramOutput.ReadLinesAsync(reader, write);
        }

        void Write(string line)
        {
            // The engine compares this time with its own clock, so that of the node does not apply.
            _printedAt = DateTimeOffset.UtcNow;
            write(line);
        }
    }

    /// <summary>Calls a method at once, where <see cref="Progress{T}"/> would do so later.</summary>
    private sealed class Receiver<T>(Action<T> receive) : IProgress<T>
    {
        public void Report(T value) => receive(value);
    }
}
