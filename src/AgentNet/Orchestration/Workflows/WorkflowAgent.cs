using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Orchestration.Workflows;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Workflows;

/// <summary>Runs workflows. A run is a task with a sub-task for each stage, so it survives the loss of its node, and cancelling it cancels its stages.</summary>
[Agent("workflows")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkflowAgent(TaskClient tasks, PayloadStore payloads, AgentRegistry registry, TimeProvider clock, IHostApplicationLifetime host)
{
    public const string Capability = RunWorkflow.Capability;

    // A node that has just started does not know all agents yet.
    private static readonly TimeSpan RegistryDelay = TimeSpan.FromSeconds(10);

    [Capability(Capability, Description = "Runs a workflow. The result is that of its last stage, or of the one it names as output.")]
    public async Task<JsonNode?> RunAsync(RunWorkflow run, TaskContext context)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, host.ApplicationStopping);
        try
        {
            var workflow = WorkflowFile.Parse(run.Workflow.ToJsonString(AgentJson.Options), "workflow");
            var inputs = workflow.Fit(run.Inputs.ToDictionary());
            await WaitForAgentsAsync(workflow, context, end.Token);

            // A client that runs a workflow has chosen its stages. An agent that runs one may use only what its own task may use.
            if (context.IsSubTask)
                foreach (var capability in workflow.Capabilities) await context.CheckAsync(capability);

            var earlier = await Retry.WhileUnavailableAsync(
                () => new EarlierRuns(workflow, tasks, payloads).ReadAsync(context.Request.RetryOf, context.Request.RetryFrom, end.Token), end.Token);
            return await new WorkflowRun(workflow, inputs, earlier, context, tasks, payloads, end.Token).RunAsync();
        }
        catch (AgentNetException wrong) when (wrong.Code is "invalid-workflow" or "invalid-input")
        {
            throw new PermanentTaskException(wrong.Code, wrong.Message, wrong);
        }
        catch (OperationCanceledException) when (host.ApplicationStopping.IsCancellationRequested)
        {
            // Ends the attempt now, so the node does not wait for the whole run before it stops.
            throw new AgentNetException("node-stopping", "This node is stopping. The run continues on another node.");
        }
    }

    /// <summary>Checks all capabilities before the first stage: a misspelt one in the last stage would otherwise show up only after hours.</summary>
    private async Task WaitForAgentsAsync(WorkflowFile workflow, TaskContext context, CancellationToken cancellationToken)
    {
        var unserved = workflow.Stages.Where(stage => stage.Wait is null && !registry.View.Offering(stage.Task.Capability).Any());
        foreach (var stage in unserved) await registry.Expected.WaitAsync(stage.Task.Capability, cancellationToken);

        var started = clock.GetTimestamp();
        while (unserved.FirstOrDefault() is { } stage)
        {
            var capability = stage.Task.Capability;
            var problem = $"No agent offers '{capability}', which the stage '{stage.Id}' needs";
            if (context.Attempt == 1 && clock.GetElapsedTime(started) > RegistryDelay)
                throw new PermanentTaskException("unknown-capability", problem + NearestName.Suggest(capability, registry.View.Capabilities));

            context.Progress(0, problem);
            await Task.Delay(TimeSpan.FromMilliseconds(200), clock, cancellationToken);
        }
    }
}
