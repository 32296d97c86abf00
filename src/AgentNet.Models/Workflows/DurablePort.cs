using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Models.Workflows;

/// <summary>Gives the requests of a port the same ids in each attempt, since a task may send one away and sleep until its answer comes.</summary>
internal sealed class DurablePort(Executor inner, RequestPort port, TaskContext task, string name) : ExecutorProxy(inner, task, name)
{
    protected override async Task<object?> HandleAsync(object message, IWorkflowContext flow, CancellationToken stop)
    {
        var runner = FrameworkMembers.RunnerOfContext.GetValue(flow)!;
        if (message is not (ExternalRequest or ExternalResponse) && port.Request.IsInstanceOfType(message))
        {
            var request = ExternalRequest.Create(port, message, Context.NewGuid(Position).ToString("N"));
            await FrameworkMembers.PostRequest.Call<ValueTask>(runner, request);
            return request;
        }

        FrameworkMembers.AttachRunner.Call<object>(Inner, runner);
        var recorder = new EffectRecorder(flow, TaskWorkflows.Of(Context).StateLock);
        var result = await InvokeAsync(message, recorder, stop);
        await recorder.FlushAsync();
        return result;
    }
}
