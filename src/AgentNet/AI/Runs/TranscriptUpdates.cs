using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;
using AgentNet.Messages;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using static AgentNet.AI.Exchanges.ExchangeUpdate;

namespace AgentNet.AI.Runs;

/// <summary>Turns what the reader of an exchange learns into the updates of a local agent.</summary>
internal sealed class TranscriptUpdates(AIAgent agent, TaskRequest task, ExchangeClient exchanges)
{
    private readonly Dictionary<string, StepStarted> _stepsOfCalls = [];
    private readonly List<AIContent> _files = [];
    private StepStarted _step = new($"{task.Id}-1");
    private int _finished;

    /// <summary>The answer so far, without retracted text.</summary>
    public List<(string Member, AgentResponseUpdate Update)> All { get; } = [];

    public async Task AddAsync(ExchangeUpdate update, CancellationToken stop)
    {
        switch (update)
        {
            case StepStarted started:
                _step = started;
                _finished = All.Count;
                break;
            case StepRetracted:
                All.RemoveRange(_finished, All.Count - _finished);
                break;
            case TextAdded added:
                Add(new TextContent(added.Text));
                break;
            case ReasoningAdded added:
                Add(new TextReasoningContent(added.Text));
                break;
            case SourcesAdded added:
                Add(Citations.ToContent(added.Citations));
                break;
            case FileAdded added:
                _files.Add(await exchanges.OpenAsync(task, added.File, stop));
                break;
            case StepFinished { Others: { } others }:
                Add(others);
                break;
            case ToolCalled called:
                _stepsOfCalls[called.Call.CallId] = _step;
                Add(called.Call);
                break;
            case ToolReturned { Result: var result }:
                var step = _stepsOfCalls.GetValueOrDefault(result.CallId, _step);
                Add(step with { MessageId = $"{step.MessageId}-results" }, ChatRole.Tool, [await exchanges.OpenAsync(task, result, stop)]);
                break;
            case Ended { State: ExchangeState.Completed } ended:
                if (ended.IsJoined) Add(new TextContent(ended.Answer));

                // Files come last, since providers allow nothing between a call and its result.
                if (_files.Count > 0) Add(_files);
                break;
        }
    }

    private void Add(params IEnumerable<AIContent> contents) => Add(_step, ChatRole.Assistant, contents);

    private void Add(StepStarted step, ChatRole role, IEnumerable<AIContent> contents) => All.Add((step.Member ?? "", new(role, [.. contents])
    {
        AgentId = agent.Id, AuthorName = step.Member ?? agent.Name, MessageId = step.MessageId, ResponseId = task.Id,
    }));
}
