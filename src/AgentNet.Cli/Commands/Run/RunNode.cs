using AgentNet.Cli.Commands.Retries;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Cli.Hosting;
using AgentNet.Common;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Tasks;
using AgentNet.Gateway.Workflows;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.ReadyAgents.Files;
using AgentNet.Workflows;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Cli.Commands.Run;

/// <summary>Runs a workflow on the node of the data folder. If there is none, a temporary node is started, which ends with the command.</summary>
internal sealed class RunNode(CommandContext context, WorkflowFile workflow, RunInputs inputs, string id) : IAsyncDisposable
{
    private WebApplication? _own;

    /// <summary>Whether the run uses a temporary node.</summary>
    public bool IsOwn { get; private set; }

    /// <summary>How a run that has failed before is retried; null if it is only shown.</summary>
    public RetryBody? Retry { get; init; }

    /// <summary>The id of the run, or of its newest retry.</summary>
    public string RunId { get; private set; } = "";

    /// <summary>Waits for the end of the run. One that ended before is returned at once.</summary>
    public async Task<RunResource> RunAsync(WorkflowBody request)
    {
        RunId = id;
        var folder = context.Options.DataFolder;
        if (!context.HasNode)
        {
            await StartOwnAsync();
        }
        else if (!context.IsNodeNamed && !await HasAgentsAsync())
        {
            // The node belongs to a program that lacks agents for this workflow. A temporary node with its own data folder may have them.
            context.MoveTo(Path.Combine(folder, "runs"));
            await StartOwnAsync();
            if (!await HasAgentsAsync())
            {
                context.MoveTo(folder);
                IsOwn = false;
            }
        }

        if (IsOwn) return await SubmitAsync(request);

        // The node may use the same files as a temporary one, whatever its settings allow.
        new FileGrant(inputs.Read, inputs.Written).TrySave(folder, id);
        var run = await SubmitAsync(request);
        FileGrant.Delete(folder, id);
        return run;
    }

    public async ValueTask DisposeAsync()
    {
        if (_own is null) return;

        await _own.StopAsync(CancellationToken.None);
        await _own.DisposeAsync();
    }

    private async Task<bool> HasAgentsAsync()
    {
        var offered = await context.GetAsync<CapabilityPageResource>("/v1/capabilities", ("pageSize", "1000"));
        return offered.NextPageToken is not null || !workflow.Capabilities.Except(offered.Capabilities.Select(capability => capability.Name)).Except([Question.Capability]).Any();
    }

    private async Task StartOwnAsync()
    {
        IsOwn = true;
        _own = await context.DoAsync("Starting a node", () => context.StartNodeAsync("http://127.0.0.1:0", isQuiet: true, configure: agents =>
        {
            inputs.Read.ForEach(agents.ReadRoots.Add);
            inputs.Written.ForEach(agents.WriteRoots.Add);
        }));
    }

    private async Task<RunResource> SubmitAsync(WorkflowBody request)
    {
        if (request.Region is { Length: > 0 } region && _own is not null && _own.Services.GetRequiredService<AgentNetOptions>().Region != region)
            throw new AgentNetException("invalid-input", $"The node that this command has started is not in the region '{region}'. Name a cluster with --url.");

        await OnlyOption.CheckAsync(context, request.Only);
        var submitted = await context.PostAsync<SubmittedTask>("/v1/workflows", request);
        if (submitted.State < TaskState.Completed)
        {
            if (submitted.Existing) context.Tell("Resuming the run.");
            StartOptions.TellStart(context, submitted.Existing ? (await context.GetAsync<RunResource>($"/v1/workflows/{id}")).StartAt : request.StartAt);
            return await context.FollowAsync(id);
        }

        var run = await context.GetAsync<RunResource>($"/v1/workflows/{id}");
        while (run.RetriedAs is { } retry) run = await context.GetAsync<RunResource>($"/v1/workflows/{retry}");
        RunId = run.Id;
        if (run.FinishedAt is null)
        {
            context.Tell($"Resuming the run, which was retried as {run.Id}.");
            return await context.FollowAsync(RunId);
        }

        if (run.State != TaskState.Completed && Retry is not null)
        {
            var plan = await context.RetryAsync(run.Id, Retry);
            context.Tell(RetryOutput.Describe(plan, isDryRun: false));
            RunId = plan.RetryId;
            return await context.FollowAsync(RunId);
        }

        if (submitted.Existing) context.Tell($"This was run before{(run.Id == id ? "" : $", and retried as {run.Id}")}. --new runs it again.");
        return run;
    }
}
