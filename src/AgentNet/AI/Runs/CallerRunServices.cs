using System.Collections.Concurrent;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Callers;

namespace AgentNet.AI.Runs;

/// <summary>What the runs of all callers on this node share.</summary>
internal sealed class CallerRunServices(
    ExchangeClient exchanges, ExchangeServices services, RunSubmitter submitter, CallerContexts callers, [OfNode] ActorSystem system,
    IRequiredActor<Coordinator> coordinator, IHostApplicationLifetime lifetime, TimeProvider clock, ILogger<CallerRun> logger)
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, bool> _warnings = [];

    public ExchangeClient Exchanges => exchanges;

    public TaskClient Tasks => services.Tasks;

    public RunSubmitter Submitter => submitter;

    public CallerContexts Callers => callers;

    public TimeProvider Clock => clock;

    public CancellationToken Stopping => lifetime.ApplicationStopping;

    public string Node => NodeId.Of(Cluster.Get(system).SelfUniqueAddress);

    /// <summary>A hosted service of the application may start before the node.</summary>
    public async Task WaitForNodeAsync(CancellationToken stop)
    {
        if (lifetime.ApplicationStarted.IsCancellationRequested) return;
        try
        {
            await coordinator.GetAsync(stop).WaitAsync(StartTimeout, TimeProvider.System, stop);
        }
        catch (TimeoutException)
        {
            throw new AgentNetException("coordinator-unavailable", "The node has not started. Call the agent after StartAsync, or in a BackgroundService.");
        }
    }

    public Task<List<TranscriptEntry>> ReadEntriesAsync(TaskInfo task, CancellationToken stop) =>
        Retry.WhileUnavailableAsync(() => MemberCalls.ReadAsync(ExchangeAddress.Of(task), task.EndedAt > 0, services.Store, stop), stop);

    public void WarnOnce(string agent, string code, string problem, Exception? error = null)
    {
        if (_warnings.TryAdd($"{agent} {problem}", true)) logger.LogWarning(error, "{Agent} ({Code}): {Problem}", agent, code, problem);
    }
}
