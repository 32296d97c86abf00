using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Runs;

/// <summary>Reads what the earlier runs of a message have done, so that its next run does not repeat it.</summary>
internal sealed class EarlierCalls(ExchangeServices services, [OfNode] ActorSystem system)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    /// <summary>Returns the calls that ended runs have completed, and that remain in effect.</summary>
    public async Task<Dictionary<string, string>> ReadAsync(IReadOnlyList<TaskInfo> earlier, CancellationToken stop)
    {
        Dictionary<string, string> results = [];
        foreach (var task in earlier)
        {
            if (task.IsUndoing) throw new AgentNetException("still-undoing", "The earlier run of this message is still being undone. Try again later.");

            var calls = await ReadAsync(task, stop);
            if (calls.Exists(call => call.Result is null && call.AwaitsApproval != true))
            {
                await WaitForToolsAsync(task, stop);
                calls = await ReadAsync(task, stop);
            }

            foreach (var call in calls.Where(call => ExchangeCalls.HasEffect(call.Content.Name, call.State)))
                ReplacedCalls.Add(results, call.Proposed, ((FunctionResultContent)call.Result!.Contents[0]).Result, file: null);
        }

        return results;
    }

    private async Task<List<ExchangeCall>> ReadAsync(TaskInfo task, CancellationToken stop) =>
        [.. ExchangeCalls.Of(await MemberCalls.ReadAsync(ExchangeAddress.Of(task), hasEnded: true, services.Store, stop)).All];

    /// <summary>A tool that ignores the stop of its run still has its effect, and stores its result. A silent node may run one until it is removed.</summary>
    private async Task WaitForToolsAsync(TaskInfo task, CancellationToken stop)
    {
        var nodes = task.Attempts.SelectMany(attempt => new[] { attempt.Node, attempt.Route?.Node }).Append(task.Request.CallerNode).ToHashSet();
        var question = new CountRunningCalls { TaskId = Tenant.Current.Enter(task.Request.Id) };
        var began = TimeProvider.System.GetTimestamp();
        while ((await Task.WhenAll(Cluster.Get(system).State.Members.Select(MayRunAsync))).Contains(true))
        {
            if (TimeProvider.System.GetElapsedTime(began) > MaxWait)
                throw new AgentNetException("duplicate-id", "A tool of the earlier run of this message is still running. Try again later.");
            await Task.Delay(PollInterval, TimeProvider.System, stop);
        }

        // The coordinator learns the node of a short attempt late, so all are asked.
        async Task<bool> MayRunAsync(Member node) =>
            await system.ActorOn(node, "attempts").AskOrNullAsync<RunningCallsCounted>(question, AnswerTimeout, stop) is { } answer
                ? answer.Count > 0
                : nodes.Contains(NodeId.Of(node.UniqueAddress));
    }
}
