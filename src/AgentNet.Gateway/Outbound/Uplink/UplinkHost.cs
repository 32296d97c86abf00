using System.Text;
using AgentNet.Common;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Api.Workers;
using AgentNet.Gateway.Connections;
using AgentNet.Gateway.Workers;
using AgentNet.Workers;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Outbound.Uplink;

/// <summary>
/// Registers this network at another one as a worker, and stores the tasks that it fetches there for the <see cref="UplinkAgent"/>. Every node does so, so
/// that the others continue when one dies.
/// </summary>
internal sealed class UplinkHost(
    AgentNetOptions node, UplinkClient there, AgentRegistry registry, DescriptorStore descriptors, TaskClient tasks, CoordinatorJournal journal,
    ILogger<UplinkHost> logger, IHost host) : BackgroundService
{
    // Each fetches one task after the other, which takes as long as an answer from the other network.
    private const int Fetchers = 4;
    private const int MostTasks = 1000;
    private const int LongestName = 150;
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TimeToSpread = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestTask = TimeSpan.FromDays(365);

    private readonly UplinkOptions _options = node.Uplink!;
    private volatile bool _isKnown;
    private int _offered;
    private string? _missing;
    private string? _interruption;

    /// <summary>The name of the agents that do the tasks. Programs of this network can have different uplinks.</summary>
    public static string AgentOf(AgentNetOptions node) => $"{node.Service}-uplink";

    private string Self { get; } = NetworkPath.IdOf(journal);

    // Networks with the same name must not be taken for one worker.
    private string Id => $"{_options.Name}-{Self[..8]}";

    /// <summary>Describes the uplink as this node sees it.</summary>
    public ConnectionResource Describe() => new(
        _options.Name, _options.Url, _offered == 0 ? null : _isKnown && _interruption is null ? AgentStatus.Active : AgentStatus.Disconnected, _offered) { Problem = _interruption ?? _missing };

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await host.WaitUntilReadyAsync(stoppingToken);
        await Task.WhenAll([RepeatAsync(OfferAsync, stoppingToken), .. Enumerable.Range(0, Fetchers).Select(_ => RepeatAsync(FetchAsync, stoppingToken))]);
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> work, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await work(stop);
            }
            catch (Exception failure)
            {
                if (stop.IsCancellationRequested) return;

                if (failure is AgentNetException { Code: "unknown-agent" }) _isKnown = false;
                else Note(failure.Message);
                await Task.Delay(TryAgainAfter, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Registers the capabilities that this network has now, and again when they change.</summary>
    private async Task OfferAsync(CancellationToken stop)
    {
        for (var last = ""; ; await Task.Delay(LookAgainAfter, stop))
        {
            var offered = new List<CapabilityResource>();
            foreach (var name in _options.Offer.Distinct())
                if (await DescribeAsync(name, stop) is { } capability) offered.Add(capability);

            Report([.. _options.Offer.Except(offered.Select(capability => capability.Name))]);
            _offered = offered.Count;
            var worker = new WorkerBody(Id, offered, Tags: _options.Tags, MaxConcurrency: _options.MaxConcurrency ?? CountPlaces()) { Type = "uplink", AwayFor = $"{_options.AwayFor}" };
            if (_isKnown && last == JsonSerializer.Serialize(worker, GatewayJson.Options)) continue;
            if (offered.Count == 0)
            {
                if (_isKnown) await there.LeaveAsync(Id, stop);
                _isKnown = false;
                continue;
            }

            await there.IntroduceAsync(worker, stop);
            if (await IsHereAsync(stop))
            {
                // Otherwise the tasks for these agents would go around.
                await there.LeaveAsync(Id, stop);
                Note("AgentNet:Uplink:Url leads to this cluster itself. Set it to the address of another one, and restart this node.");
                await Task.Delay(Timeout.Infinite, stop);
            }

            (last, _isKnown) = (JsonSerializer.Serialize(worker, GatewayJson.Options), true);
            Note(null);
            logger.LogInformation("{Url} can use {Capabilities}. It lists this cluster as {Agent}.", _options.Url, string.Join(", ", offered.Select(capability => capability.Name)), Id);
        }
    }

    /// <summary>Returns how many tasks the agents here can do at once. More would wait here, although others could do them.</summary>
    private int CountPlaces() => Math.Min(MostTasks, _options.Offer.SelectMany(registry.View.Offering).DistinctBy(agent => agent.Id).Sum(agent => agent.MaxConcurrency));

    /// <summary>Whether the other network is this one, which then lists the same agent.</summary>
    private Task<bool> IsHereAsync(CancellationToken stop) => registry.WaitUntilAsync(() => registry.View.Find(Id) is { Status: not AgentStatus.Removed }, TimeToSpread, stop);

    private async Task<CapabilityResource?> DescribeAsync(string name, CancellationToken stop)
    {
        // Another network needs none of the resources that the nodes here have.
        if (registry.View.Offering(name).FirstOrDefault() is not { } agent) return null;
        return (await descriptors.GetAsync(agent, stop)).Capabilities.FirstOrDefault(capability => capability.Name == name) is { } capability ? CapabilityResource.Of(capability) with { Needs = null } : null;
    }

    private async Task FetchAsync(CancellationToken stop)
    {
        if (!_isKnown)
        {
            await Task.Delay(TryAgainAfter, stop);
            return;
        }

        var fetched = await there.FetchAsync(Id, mayWait: _interruption is null, stop);
        Note(null);
        if (fetched is { } task) await AcceptAsync(task, stop);
    }

    /// <summary>Stores a task. Its id here follows from its attempt there, so that it runs once, however often this is repeated.</summary>
    private async Task AcceptAsync(JsonElement fetched, CancellationToken stop)
    {
        var task = UplinkClient.Read(fetched);
        try
        {
            if (!_options.Offer.Contains(task.Capability)) throw new AgentNetException("not-allowed", $"'{task.Capability}' is not in AgentNet:Uplink:Offer.");

            var request = new TaskRequest
            {
                Id = TenantId.Add(UplinkTenant.Of(_options.Name, task.TaskId), IdOf(task)),
                Name = $"{task.Capability} for {task.TaskId}",
                Capability = UplinkAgent.Capability,
                Agent = AgentOf(node),
                Input = Payload.FromObject(fetched),
                Labels = { NetworkPath.Extend(task.Labels ?? [], task.Network, Self) },
                Timeout = (long)LongestTask.TotalMilliseconds,
                MaxRetries = int.MaxValue,
                TraceParent = task.TraceParent ?? "",

                // References in the input are meant for the other network, which has resolved them.
                UsesResults = false,
                Only = node.Tasks.PassOrigin ? CapabilityList.Of(task.Only) : null,
            };
            var origin = new WorkOrigin
            {
                Person = UplinkTenant.PersonOf(_options.Name, task.Person),
                KeepsPerson = node.Tasks.PassOrigin,
                IsHidden = true,
                Budget = node.Tasks.PassOrigin ? task.Budget?.ToMessage() : null,
                Untrusted = UntrustedSources.Of(task.Untrusted ?? []),
            };
            await SubmitAsync(request, origin, stop);
        }
        catch (AgentNetException refused)
        {
            logger.LogWarning("Task {TaskId} of {Url} is refused: {Reason}", task.TaskId, _options.Url, refused.Message);

            // Waiting here for room would hold up the other tenants, so the other network retries the task.
            var failure = new FailureBody(refused.Message, refused.Code, Permanent: refused.Code is not ("tenant-full" or "rate-limited"));
            await there.ReportAsync(task.Token, WorkerReport.Fail, failure, stop);
        }
    }

    private async Task SubmitAsync(TaskRequest request, WorkOrigin origin, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                // A node that is stopping still stores what it has fetched.
                await tasks.SubmitForAsync(origin, request, CancellationToken.None);
                return;
            }
            catch (Exception unavailable) when (unavailable is AgentNetException { Code: "update-unfinished" }
                || (Retry.IsUnavailable(unavailable) && unavailable is not AgentNetException { Code: "tenant-full" }))
            {
                await Task.Delay(TryAgainAfter, stop);
            }
        }
    }

    /// <summary>Returns an id that begins like the one in the other network, and ends with a hash of the attempt.</summary>
    private string IdOf(FetchedTask task)
    {
        var name = $"{_options.Name}.{task.TaskId.Replace('~', '.')}";
        return $"{name[..Math.Min(name.Length, LongestName)]}.{TaskIds.Hash(Encoding.UTF8.GetBytes($"{task.Network ?? $"{_options.Url}"}\n{task.Token}"))}";
    }

    /// <summary>Other nodes and workers may still start, so a capability that is missing does not prevent the start.</summary>
    private void Report(List<string> missing)
    {
        var problem = missing.Count == 0 ? null
            : string.Join('\n', missing.Select(name => $"No agent here offers '{name}', which is in AgentNet:Uplink:Offer{NearestName.Suggest(name, registry.View.Capabilities)}"));
        if (problem is not null && problem != _missing) logger.LogWarning("{Problem}", problem);
        _missing = problem;
    }

    private void Note(string? interruption)
    {
        var before = Interlocked.Exchange(ref _interruption, interruption);
        if (interruption is not null && KindOf(interruption) != KindOf(before)) logger.LogWarning("The uplink is interrupted: {Reason} Its tasks continue, and their results wait.", interruption);
        if (before is not null && interruption is null) logger.LogInformation("The uplink to {Url} works again.", _options.Url);
    }

    /// <summary>Returns the reason without its details in parentheses, which can be different each time.</summary>
    private static string? KindOf(string? interruption) => interruption?.Split(" (")[0];
}
