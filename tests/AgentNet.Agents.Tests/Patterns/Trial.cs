using System.Collections.Concurrent;
using System.Net;
using AgentNet.Durable;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Patterns;

public enum Fault { None, Crash, TooManyRequests, Sleep }

/// <summary>One run of a pattern. It logs requests and effects, and has a fault just before one of them.</summary>
internal sealed class Trial(Fault fault = Fault.None, string before = "")
{
    private readonly ConcurrentQueue<string> _log = [];
    private int _faults;

    public IReadOnlyList<string> Log => [.. _log];

    public IEnumerable<string> Effects => _log.Where(line => !line.Contains(" reads ", StringComparison.Ordinal));

    public bool HadFault => _faults > 0;

    public async Task<string> DoAsync(string what, bool isRequest = false)
    {
        if (what == before) await CauseFaultAsync(TaskContext.Current!, isFirst: Interlocked.Increment(ref _faults) == 1, isRequest);
        _log.Enqueue(what);
        return what;
    }

    public AIFunction Function(string name) => AIFunctionFactory.Create((string room) => DoAsync($"{name} {room}"), name);

    public AIFunction Approved(string name) => new ApprovalRequiredAIFunction(Function(name));

    public PlanModel Model(string name, params string[] plan) => new(this, name, plan);

    /// <summary>An agent with a random id and a plain client, which calls each of its tools.</summary>
    public ChatClientAgent Agent(string name, params AITool[] tools) =>
        Model(name, [.. tools.Select(tool => tool.Name)]).AsAIAgent(name: name, description: name, tools: tools);

    private async Task CauseFaultAsync(TaskContext context, bool isFirst, bool isRequest)
    {
        if (fault == Fault.Sleep)
        {
            // A replay does not get here once the answer is stored.
            await (isRequest ? TaskHistory.OutsideOfOrderAsync(SleepAsync) : SleepAsync());
        }
        else if (isFirst && fault == Fault.TooManyRequests)
        {
            throw isRequest
                ? new HttpRequestException("Busy", null, HttpStatusCode.TooManyRequests)
                : new TaskPostponedException(TimeSpan.FromMilliseconds(1), "Busy");
        }
        else if (isFirst)
        {
            context.TaskHistory.Abandon();
            await new TaskCompletionSource().Task;
        }

        async Task<bool> SleepAsync()
        {
            await PatternNode.SleepAsync(context);
            return true;
        }
    }
}
