using System.Text;
using AgentNet.Gateway.Api.Workers;
using AgentNet.Gateway.Workers;
using Google.Protobuf;

namespace AgentNet.Gateway.Outbound.Uplink;

/// <summary>
/// Does a task of the other network as a sub-task, and reports to that network. Each task that was fetched is a task for this agent, which stays open until
/// the other network has accepted the result. So another node continues when this one dies, and finds the sub-task as far as it is.
/// </summary>
[Agent("uplink", MaxConcurrency = 1000)]
internal sealed class UplinkAgent(UplinkClient there, TaskClient tasks, PayloadStore payloads, IHostApplicationLifetime host)
{
    public const string Capability = ".uplink";

    private const string WasCancelled = "The task was cancelled in the cluster that worked on it.";

    // After a restart of all nodes, workers need some time to register again. The attempts of this task are a second apart at first, and a minute later.
    private const int AttemptsToFindAgent = 8;
    private static readonly TimeSpan TimeToLeave = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TimeToDecline = TimeSpan.FromSeconds(10);

    [Capability(Capability)]
    public async Task RunAsync(JsonElement fetched, TaskContext context)
    {
        var task = UplinkClient.Read(fetched);
        var reports = new UplinkReports(there, task.Token);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, host.ApplicationStopping);
        try
        {
            var (sending, working) = (reports.SendAsync(end.Token), WorkAsync(task, context, reports, end.Token));
            if (await Task.WhenAny(sending, working) == working) await working;
            if (!await sending)
                await tasks.CancelAsync(new CancelTasks { TaskId = context.TaskId, Reason = "The other cluster no longer needs it: it was cancelled there, has timed out, or went to another agent." }, CancellationToken.None);
        }
        catch (OperationCanceledException) when (host.ApplicationStopping.IsCancellationRequested)
        {
            throw new TaskPostponedException(TimeToLeave, "This node is stopping. Another one continues.");
        }
        catch (OperationCanceledException)
        {
            await DeclineIfCancelledAsync(context.TaskId, task.Token);
            throw;
        }
        finally
        {
            await end.CancelAsync();
        }
    }

    /// <summary>Gives the task back if it was cancelled here. If only this attempt was ended, another one continues.</summary>
    private async Task DeclineIfCancelledAsync(string taskId, string token)
    {
        using var limit = new CancellationTokenSource(TimeToDecline);
        if ((await tasks.GetAsync(taskId, limit.Token)).State == TaskState.Cancelled) await there.ReportAsync(token, WorkerReport.Decline, new DeclineBody(WasCancelled), limit.Token);
    }

    private async Task WorkAsync(FetchedTask task, TaskContext context, UplinkReports reports, CancellationToken cancellationToken)
    {
        var request = new TaskRequest
        {
            Id = TaskIds.Below(context.TaskId, "run"),
            Capability = task.Capability,
            Input = new Payload { Inline = ByteString.CopyFrom(task.Input.Utf8.Span) },
            ParentId = context.TaskId,
            Labels = { context.Labels },
            Timeout = task.TimeoutMs ?? 0,

            // The other network decides how often the task is retried.
            MaxRetries = 0,
        };
        try
        {
            // After a restart, parts can be missing or differ from earlier ones. The result has all of them.
            var hasAllParts = context.Attempt == 1;
            await foreach (var happened in await tasks.RunStreamingAsync(request, cancellationToken: cancellationToken))
            {
                hasAllParts &= happened.AttemptEnded is null;
                if (happened.Part is { } part && hasAllParts) reports.Add(new ReportBody(Part: new RawJson(await payloads.ReadAsync(part, cancellationToken)), PartNumber: happened.PartNumber));
                else if (happened.Progressed is { } progress) reports.Progress(progress.Fraction, progress.Message);
                else if (happened.Ended is { } ended) await EndAsync(ended, reports, cancellationToken);
            }
        }
        catch (AgentNetException refused)
            when (refused.Code is "schema-violation" or "payload-too-large" or "invalid-request" or "no-such-resource" or "quota-too-small")
        {
            reports.Fail(refused.Problem, isPermanent: true);
        }
        catch (AgentNetException refused) when (refused.Code == "unknown-capability" && context.Attempt >= AttemptsToFindAgent)
        {
            reports.Decline(refused.Message);
        }
    }

    private async Task EndAsync(TaskEnded ended, UplinkReports reports, CancellationToken cancellationToken)
    {
        if (ended.State == TaskState.Completed) reports.Complete(new RawJson(await ReadAsync(ended.Result, cancellationToken)));
        else if (ended.State == TaskState.Cancelled) reports.Decline(WasCancelled);
        else if (ended.Problem.Code == TaskDeclinedException.Code) reports.Decline(ended.Problem.Message);
        else reports.Fail(ended.Problem, ended.Problem.Permanent);
    }

    /// <summary>Returns a result as JSON. Text that is not JSON becomes a string.</summary>
    private async Task<ReadOnlyMemory<byte>> ReadAsync(Payload result, CancellationToken cancellationToken)
    {
        var content = await payloads.ReadAsync(result, cancellationToken);
        return result.ContentType == "" ? content : JsonSerializer.SerializeToUtf8Bytes(Encoding.UTF8.GetString(content.Span), AgentJson.Options);
    }
}
