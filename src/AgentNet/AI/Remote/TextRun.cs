using System.Text;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Remote;

/// <summary>The run of an agent without a language model. Its answer is its result, or in a stream those of its parts that are texts.</summary>
internal sealed class TextRun(string name, TaskRequest request, TaskClient tasks) : AgentRun(name, request, tasks)
{
    private readonly StringBuilder _streamed = new();
    private IAsyncEnumerable<TaskEvent>? _events;
    private int _version = 1;

    public override async Task EndAsync(string taskId, TaskEnded ended, CancellationToken stop)
    {
        await base.EndAsync(taskId, ended, stop);
        var result = await Retry.WhileUnavailableAsync(() => Tasks.ReadAsync<JsonElement>(ended.Result, stop), stop);
        var text = result.ValueKind == JsonValueKind.String ? result.GetString()! : result.GetRawText();

        // A replay of the caller gets no parts, and needs the same answer.
        var step = $"parts of {taskId}";
        if (_streamed.Length > 0)
        {
            if (Caller is not null && !_streamed.Equals(text)) await Caller.Steps.SaveAsync(step, JsonSerializer.SerializeToElement(_streamed.ToString()));
            return;
        }

        if (IsStreamed && !IsNew && Caller is not null && await Caller.Steps.FindAsync(step) is { } parts) text = parts.GetString()!;
        Write($"{taskId}-{_version}", ChatRole.Assistant, new TextContent(text));
    }

    protected override async Task<SubmittedTask> SendAsync(CancellationToken stop)
    {
        if (!IsStreamed) return await Tasks.SubmitAsync(Request, stop);

        _events = await Tasks.RunStreamingAsync(Request, cancellationToken: stop);
        return new SubmittedTask { Id = Request.Id };
    }

    protected override async Task ReadAsync(string taskId, CancellationToken stop)
    {
        if (_events is null) return;

        await foreach (var happened in _events.WithCancellation(stop))
        {
            if (happened.Assigned is not null && _streamed.Length > 0)
            {
                Retract($"{taskId}-{++_version}");
                _streamed.Clear();
            }

            if (happened.Part is null || await Tasks.ReadAsync<JsonElement>(happened.Part, stop) is not { ValueKind: JsonValueKind.String } part) continue;

            _streamed.Append(part.GetString());
            Write($"{taskId}-{_version}", ChatRole.Assistant, new TextContent(part.GetString()));
        }
    }
}
