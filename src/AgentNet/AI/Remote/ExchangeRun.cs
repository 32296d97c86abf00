using System.Text;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;
using static AgentNet.AI.Exchanges.ExchangeUpdate;

namespace AgentNet.AI.Remote;

/// <summary>The run of an agent with a language model, whose answer is read from its exchange.</summary>
internal sealed class ExchangeRun(string name, NewExchange exchange, TaskClient tasks, ExchangeClient exchanges) : AgentRun(name, exchange.Request, tasks)
{
    // The exchange may continue before its reader has seen the pause.
    private static readonly TimeSpan PauseTimeout = TimeSpan.FromSeconds(5);

    // Has the id of the last message with calls or results before the pause.
    private readonly TaskCompletionSource<string?> _paused = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether the answer has all messages with their calls and results, as that of a local agent. Otherwise it is one message.</summary>
    public required bool HasCalls { get; init; }

    /// <summary>Waits until the team's transcript has the member's calls. If the team is stopped in its sleep, the next answer knows only those.</summary>
    public override async Task CatchUpAsync(CancellationToken stop)
    {
        if (!HasCalls || Reading is null || Models?.Host is not { } host) return;

        await ((Task)Task.WhenAny(_paused.Task, Reading)).WaitAsync(PauseTimeout, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_paused.Task.IsCompleted && await _paused.Task is { } messageId) await host.Calls.WaitForMessageAsync(messageId);
    }

    protected override Task<SubmittedTask> SendAsync(CancellationToken stop) => exchanges.SendAsync(exchange with { Request = Request }, stop);

    protected override Task ReadAsync(string taskId, CancellationToken stop) =>
        HasCalls ? ReadMessagesAsync(taskId, stop) : IsStreamed ? ReadPiecesAsync(taskId, stop) : ReadWholeAsync(taskId, stop);

    private async Task ReadWholeAsync(string taskId, CancellationToken stop)
    {
        List<AIContent> others = [];
        await foreach (var update in exchanges.FollowAsync(taskId, stop))
        {
            if (update is SourcesAdded sources) others.Add(Citations.ToContent(sources.Citations));
            if (update is FileAdded added) others.Add(await exchanges.OpenAsync(Request, added.File, stop));
            if (update is Ended ended) Write($"{taskId}-1", ChatRole.Assistant, [new TextContent(ended.Answer), .. others, new UsageContent(ended.Usage)]);
            if (update is Ended { IsCutOff: true }) WriteCutOff($"{taskId}-1");
        }
    }

    private async Task ReadPiecesAsync(string taskId, CancellationToken stop)
    {
        var (text, finished, version) = (new StringBuilder(), 0, 1);
        await foreach (var update in exchanges.FollowAsync(taskId, stop))
        {
            switch (update)
            {
                case TextAdded added:
                    // The text after a function call begins a new paragraph.
                    var piece = finished > 0 && text.Length == finished ? $"\n\n{added.Text}" : added.Text;
                    text.Append(piece);
                    Add(new TextContent(piece));
                    break;
                case ReasoningAdded reasoning:
                    Add(new TextReasoningContent(reasoning.Text));
                    break;
                case SourcesAdded sources:
                    Add(Citations.ToContent(sources.Citations));
                    break;
                case FileAdded added:
                    Add(await exchanges.OpenAsync(Request, added.File, stop));
                    break;
                case StepFinished:
                    finished = text.Length;
                    break;
                case StepRetracted:
                    text.Length = finished;
                    Retract($"{taskId}-{++version}");
                    if (finished > 0) Add(new TextContent(text.ToString()));
                    break;
                case Ended { State: ExchangeState.Completed } ended:
                    if (text.Length == 0 && ended.Answer != "") Add(new TextContent(ended.Answer));
                    Add(new UsageContent(ended.Usage));
                    if (ended.IsCutOff) WriteCutOff($"{taskId}-{version}");
                    break;
            }
        }

        void Add(AIContent content) => Write($"{taskId}-{version}", ChatRole.Assistant, content);
    }

    private async Task ReadMessagesAsync(string taskId, CancellationToken stop)
    {
        var (id, role, isRetracted) = ($"{taskId}-1", ChatRole.Assistant, false);

        // Files come last, since providers allow nothing between a call and its result.
        List<AIContent> files = [];

        // The calls of a message are one update, since the team's transcript takes that for the end of the message.
        List<AIContent> calls = [];
        Dictionary<string, string> edits = [];
        string? lastWithCalls = null;
        await foreach (var update in exchanges.FollowAsync(taskId, stop))
        {
            switch (update)
            {
                case StepStarted started when !isRetracted:
                    Commit();
                    (id, role) = (started.MessageId, ChatRole.Assistant);
                    break;
                case StepRetracted:
                    (id, isRetracted) = (id + ExchangeServices.RepeatedMessage, true);
                    Retract(id);
                    break;
                case StepFinished:
                    if (calls.Count > 0) Write(lastWithCalls = id, role, calls);
                    calls.Clear();
                    isRetracted = false;
                    break;
                case TextAdded added:
                    Write(id, role, new TextContent(added.Text));
                    break;
                case ReasoningAdded reasoning:
                    Write(id, role, new TextReasoningContent(reasoning.Text));
                    break;
                case SourcesAdded sources:
                    Write(id, role, Citations.ToContent(sources.Citations));
                    break;
                case FileAdded added:
                    files.Add(await exchanges.OpenAsync(Request, added.File, stop));
                    break;
                case ToolCalled called:
                    calls.Add(called.Call);
                    Models?.NoteCall(Request.Capability, called.Call);
                    break;
                case ToolEdited { Call: var edited }:
                    edits[edited.CallId] = JsonSerializer.Serialize(edited.Arguments, ChatInput.Json);
                    break;
                case ToolReturned { Result: var returned }:
                    if (edits.Remove(returned.CallId, out var arguments)) returned = NoteEdit(returned, arguments);
                    if (role != ChatRole.Tool) (id, role) = ($"{id}-results", ChatRole.Tool);
                    isRetracted = false;
                    Write(lastWithCalls = id, role, await exchanges.OpenAsync(Request, returned, stop));
                    break;
                case Paused:
                    _paused.TrySetResult(lastWithCalls);
                    break;
                case Ended { State: ExchangeState.Completed } ended:
                    if (ended.IsJoined) Write(id, role, new TextContent(ended.Answer));
                    Write(id, role, [.. files, new UsageContent(ended.Usage)]);
                    if (ended.IsCutOff) WriteCutOff(id);
                    break;
            }
        }
    }

    /// <summary>The other members have the call as the model has made it.</summary>
    private static FunctionResultContent NoteEdit(FunctionResultContent returned, string arguments) =>
        new(returned.CallId, $"[A person has changed arguments of this call. It ran with {arguments}.]\n{returned.Result}")
        {
            RawRepresentation = new EditedResult(JsonElement.Parse(arguments), ToolResult.WithoutFiles(returned.Result)),
        };
}
