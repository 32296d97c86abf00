using System.Collections.Concurrent;
using System.Formats.Tar;
using System.Net;
using System.Net.Sockets;
using AgentNet.Common;
using AgentNet.HostedWorkers;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>Starts containers by the Docker Engine API, which Podman has too, and removes those that other nodes have left behind.</summary>
/// <param name="address">The address of the engine; null for that of the command `docker`.</param>
/// <param name="network">The id of the network to which this node belongs, since other networks may use the same engine.</param>
/// <param name="node">The id of this node.</param>
/// <param name="findNodes">Returns the ids of all nodes, or nothing before this node knows them.</param>
internal sealed class ContainerEngine(Uri? address, string network, string node, Func<IReadOnlyCollection<string>> findNodes)
{
    private const string NetworkLabel = "agentnet.network";
    private const string NodeLabel = "agentnet.node";
    private const string AuthorityFile = "agentnet-ca.crt";
    private const string HostNetwork = "host";
    private const string NoNetwork = "none";
    private const int NameLength = 12;
    private const long RelayMemory = 256 << 20;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, HostedContainer> _containers = [];

    // The settings of `docker` may name an engine that cannot be used. Then starting a container says so.
    private readonly Lazy<DockerClient> _client = new(() => Create(address), LazyThreadSafetyMode.PublicationOnly);

    /// <summary>The image of the relays of sandboxes.</summary>
    public string RelayImage { get; init; } = "";

    /// <summary>Returns the address to which relays pass the connections of sandboxes.</summary>
    public Func<Task<IPEndPoint>>? OpenSandboxServer { get; init; }

    /// <param name="access">The environment variables by which a program of this machine reaches the node.</param>
    /// <param name="write">Receives each line that the program prints.</param>
    /// <param name="showActivity">Receives what happens before the program runs.</param>
    /// <exception cref="AgentNetException">The program cannot be started. The message says why, and what to do.</exception>
    public async Task<HostedContainer> StartAsync(
        string worker, HostedWorkerOptions options, IReadOnlyDictionary<string, string> access, Action<string> write, Action<string> showActivity, CancellationToken cancellationToken)
    {
        var name = $"agentnet-{worker}-{Guid.NewGuid().ToString("n")[..NameLength]}";
        try
        {
            var client = _client.Value;
            var info = await client.System.GetSystemInfoAsync(cancellationToken);
            ContainerNetwork.Check(worker, options, info, client.Options.Endpoint);
            if (options.IsSandbox) await CheckSandboxAsync(worker, options, info, cancellationToken);

            // What a killed node was running may have been ordered from this one.
            await RemoveLeftoversAsync(cancellationToken);
            var container = _containers[name] = new HostedContainer(client, name, worker, options, info, write, () => _containers.TryRemove(name, out _));
            try
            {
                var settings = Describe(name, options, access);
                var download = new ImageDownload(client, $"AgentNet:HostedWorkers:{worker}:Image", settings.Image);
                if (options.Gpus is { } gpus) ContainerGpus.Add(settings.HostConfig!, gpus, await client.System.GetVersionAsync(cancellationToken));
                if (options.IsSandbox)
                {
                    var image = await download.UseAsync(
                        () => client.Images.InspectImageAsync(settings.Image, cancellationToken), showActivity, cancellationToken);
                    SandboxRules.Restrict(settings, SandboxRules.ChooseUser(image.Config?.User), info);
                }

                if (options.UsesRelay)
                {
                    container.Relay = await StartRelayAsync(name + SandboxRelay.NameSuffix, options, info, showActivity, cancellationToken);
                    await container.Relay.WaitUntilListeningAsync(cancellationToken);
                }

                await CreateAsync(settings, download, showActivity, cancellationToken);
                if (!options.UsesRelay && access.TryGetValue("AGENTNET_CA", out var authority)) await CopyAsync(client, name, authority, cancellationToken);
                await client.Containers.StartContainerAsync(name, cancellationToken: cancellationToken);
                return container;
            }
            catch
            {
                await container.DisposeAsync();
                throw;
            }
        }
        catch (Exception failure) when (failure is not AgentNetException && !cancellationToken.IsCancellationRequested)
        {
            throw EngineProblem.Explain(failure, _client.IsValueCreated ? _client.Value.Options.Endpoint : address);
        }
    }

    /// <summary>Removes the containers of nodes that are no longer members, and those that this node could not remove when it wanted to.</summary>
    public async Task RemoveLeftoversAsync(CancellationToken cancellationToken = default)
    {
        var nodes = findNodes();
        if (!nodes.Contains(node)) return;

        var filters = new Dictionary<string, IDictionary<string, bool>> { ["label"] = new Dictionary<string, bool> { [$"{NetworkLabel}={network}"] = true } };
        var all = await _client.Value.Containers.ListContainersAsync(new ContainersListParameters { All = true, Filters = filters }, cancellationToken);

        // Podman removes no relay while a sandbox uses its network.
        foreach (var found in all.OrderBy(one => one.Names!.Any(name => name.EndsWith(SandboxRelay.NameSuffix, StringComparison.Ordinal))))
        {
            var owner = found.Labels![NodeLabel];
            var isLeft = owner == node
                ? !found.Names!.Any(name => _containers.ContainsKey(SandboxOf(name.TrimStart('/'))))
                : !nodes.Contains(owner) && !await RunsElsewhereAsync(owner, nodes, cancellationToken);
            if (isLeft) await HostedContainer.RemoveAsync(_client.Value, found.ID, cancellationToken);
        }
    }

    /// <summary>Whether a node that is no member still listens. A restored network has the id of the original, which may run beside it.</summary>
    private static async Task<bool> RunsElsewhereAsync(string owner, IEnumerable<string> members, CancellationToken cancellationToken)
    {
        var place = owner.Split('#')[0];
        if (members.Any(member => member.StartsWith($"{place}#", StringComparison.Ordinal))
            || !Uri.TryCreate($"tcp://{place}", UriKind.Absolute, out var listener) || listener.Port < 0) return false;

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var client = new TcpClient();
        limit.CancelAfter(ConnectTimeout);
        await client.ConnectAsync(listener.IdnHost, listener.Port, limit.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return client.Connected;
    }

    private static string SandboxOf(string name) =>
        name.EndsWith(SandboxRelay.NameSuffix, StringComparison.Ordinal) ? name[..^SandboxRelay.NameSuffix.Length] : name;

    private static DockerClient Create(Uri? address)
    {
        var builder = new DockerClientBuilder();
        return (address is null ? builder : builder.WithEndpoint(address)).Build();
    }

    private static Dictionary<string, string> FindVariables(HostedWorkerOptions options, IReadOnlyDictionary<string, string> access)
    {
        var environment = new Dictionary<string, string>(ProgramEnvironment.Defaults);

        // The home of the image may belong to root.
        if (options.IsSandbox) environment["HOME"] = "/tmp";
        foreach (var (variable, value) in options.Environment.Concat(access)) environment[variable] = value;
        if (options.Url is { } url) environment["AGENTNET_URL"] = NodeUrl.RootOf(url).AbsoluteUri.TrimEnd('/');
        if (access.ContainsKey("AGENTNET_CA")) environment["AGENTNET_CA"] = $"/{AuthorityFile}";
        if (!options.UsesRelay) return environment;

        environment["AGENTNET_URL"] = SandboxRelay.Address + new Uri(access["AGENTNET_URL"]).AbsolutePath.TrimEnd('/');
        environment.Remove("AGENTNET_CA");

        // A proxy cannot reach the relay, and would see the key. Podman passes on the proxy of its machine.
        var direct = environment.GetValueOrDefault("no_proxy") ?? environment.GetValueOrDefault("NO_PROXY");
        environment["no_proxy"] = environment["NO_PROXY"] = direct is null ? "127.0.0.1" : direct == "*" ? direct : $"{direct},127.0.0.1";
        return environment;
    }

    private async Task CheckSandboxAsync(string worker, HostedWorkerOptions options, SystemInfoResponse engine, CancellationToken cancellationToken)
    {
        SandboxRules.CheckEngine(worker, engine);
        if (options.Network is null or NoNetwork) return;

        var named = await _client.Value.Networks.InspectNetworkAsync(options.Network, cancellationToken);
        SandboxRules.CheckNetwork(worker, named, engine, _client.Value.Options.Endpoint, SandboxRules.OwnKernel);
    }

    private CreateContainerParameters Describe(string name, HostedWorkerOptions options, IReadOnlyDictionary<string, string> access)
    {
        var memory = options.ReadMemory() ?? 0;
        return new CreateContainerParameters
        {
            Name = name,
            Image = options.Image!,
            Env = [.. FindVariables(options, access).Select(one => $"{one.Key}={one.Value}")],
            Labels = new Dictionary<string, string> { [NetworkLabel] = network, [NodeLabel] = node },
            HostConfig = new HostConfig
            {
                NetworkMode = options.UsesRelay ? $"container:{name}{SandboxRelay.NameSuffix}"
                    : options.Network ?? (options.IsSandbox ? NoNetwork : HostNetwork),
                Runtime = options.Runtime ?? "",
                Memory = memory,
                MemorySwap = memory,
                NanoCPUs = (long)((options.Cpu ?? 0) * 1_000_000_000),

                // Without it, many programs ignore the request to stop, because they are the first process of their container.
                Init = true,

                // The node keeps the last lines itself.
                LogConfig = new LogConfig { Type = "json-file", Config = new Dictionary<string, string> { ["max-size"] = "1m" } },
            },
        };
    }

    private async Task<SandboxRelay> StartRelayAsync(
        string name, HostedWorkerOptions options, SystemInfoResponse engine, Action<string> showActivity, CancellationToken cancellationToken)
    {
        var (client, server) = (_client.Value, await OpenSandboxServer!());
        var memory = options.Memory is null ? 0 : RelayMemory;
        var settings = new CreateContainerParameters
        {
            Name = name,
            Image = RelayImage,
            Entrypoint = ["python3", "-I", "-c", SandboxRelay.Program],
            OpenStdin = true,
            StdinOnce = true,
            Labels = new Dictionary<string, string> { [NetworkLabel] = network, [NodeLabel] = node },
            HostConfig = new HostConfig
            {
                NetworkMode = options.Network ?? NoNetwork,
                Memory = memory,
                MemorySwap = memory,
                Init = true,

                // Its output has the key and the results of tasks.
                LogConfig = new LogConfig { Type = "none" },
            },
        };
        SandboxRules.Restrict(settings, SandboxRules.DefaultUser, engine);
        await CreateAsync(settings, new ImageDownload(client, "AgentNet:ContainerRelayImage", RelayImage), showActivity, cancellationToken);

        // A relay that ends at once could not be attached after its start.
        var streams = new ContainerAttachParameters { Stream = true, Stdin = true, Stdout = true, Stderr = true };
        var relay = new SandboxRelay(await client.Containers.AttachContainerAsync(name, streams, cancellationToken), server);
        try
        {
            await client.Containers.StartContainerAsync(name, cancellationToken: cancellationToken);
            return relay;
        }
        catch
        {
            relay.Dispose();
            throw;
        }
    }

    // A cancelled request may still create the container, after it should have been removed.
    private async Task CreateAsync(
        CreateContainerParameters settings, ImageDownload download, Action<string> showActivity, CancellationToken cancellationToken) =>
        await download.UseAsync(() => _client.Value.Containers.CreateContainerAsync(settings, CancellationToken.None), showActivity, cancellationToken);

    private static async Task CopyAsync(DockerClient client, string name, string file, CancellationToken cancellationToken)
    {
        using var archive = new MemoryStream();
        await using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            using var content = new MemoryStream(await File.ReadAllBytesAsync(file, cancellationToken));
            await writer.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, AuthorityFile) { DataStream = content, Mode = UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead }, cancellationToken);
        }

        archive.Position = 0;
        await client.Containers.ExtractArchiveToContainerAsync(name, new CopyToContainerParameters { Path = "/" }, archive, cancellationToken);
    }
}
