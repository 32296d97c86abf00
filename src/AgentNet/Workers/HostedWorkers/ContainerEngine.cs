using System.Collections.Concurrent;
using System.Formats.Tar;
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
    private const int NameLength = 12;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, HostedContainer> _containers = [];

    // The settings of `docker` may name an engine that cannot be used. Then starting a container says so.
    private readonly Lazy<DockerClient> _client = new(() => Create(address), LazyThreadSafetyMode.PublicationOnly);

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

            // What a killed node was running may have been ordered from this one.
            await RemoveLeftoversAsync(cancellationToken);
            var container = _containers[name] = new HostedContainer(client, name, worker, options, info, write, () => _containers.TryRemove(name, out _));
            try
            {
                await CreateAsync(client, name, options, access, image => new ImageDownload(client, worker, image).RunAsync(showActivity, cancellationToken));
                if (access.TryGetValue("AGENTNET_CA", out var authority)) await CopyAsync(client, name, authority, cancellationToken);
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
        foreach (var found in await _client.Value.Containers.ListContainersAsync(new ContainersListParameters { All = true, Filters = filters }, cancellationToken))
        {
            var owner = found.Labels![NodeLabel];
            var isLeft = owner == node
                ? !found.Names!.Any(name => _containers.ContainsKey(name.TrimStart('/')))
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

    private static DockerClient Create(Uri? address)
    {
        var builder = new DockerClientBuilder();
        return (address is null ? builder : builder.WithEndpoint(address)).Build();
    }

    private async Task CreateAsync(DockerClient client, string name, HostedWorkerOptions options, IReadOnlyDictionary<string, string> access, Func<string, Task> download)
    {
        var environment = new Dictionary<string, string>(ProgramEnvironment.Defaults);
        foreach (var (variable, value) in options.Environment.Concat(access)) environment[variable] = value;
        if (options.Url is { } url) environment["AGENTNET_URL"] = NodeUrl.RootOf(url).AbsoluteUri.TrimEnd('/');
        if (access.ContainsKey("AGENTNET_CA")) environment["AGENTNET_CA"] = $"/{AuthorityFile}";
        var memory = options.ReadMemory() ?? 0;
        var container = new CreateContainerParameters
        {
            Name = name,
            Image = options.Image!,
            Env = [.. environment.Select(one => $"{one.Key}={one.Value}")],
            Labels = new Dictionary<string, string> { [NetworkLabel] = network, [NodeLabel] = node },
            HostConfig = new HostConfig
            {
                NetworkMode = options.Network ?? HostNetwork,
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

        // A cancelled request may still create the container, after it should have been removed.
        try
        {
            await client.Containers.CreateContainerAsync(container, CancellationToken.None);
        }
        catch (DockerImageNotFoundException)
        {
            await download(container.Image);
            await client.Containers.CreateContainerAsync(container, CancellationToken.None);
        }
    }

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
