using System.Text.Json;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using AgentNet.Common;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Models.Teams;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Models.Updates;

/// <summary>
/// Hands an open answer over to an agent of another shape. The calls that were begun end first, each with its approval.
/// The new agent then reads what was done, and gets the earlier result if it makes such a call again.
/// </summary>
internal sealed class Handover(TaskContext context)
{
    private readonly List<ChatMessage> _notes = [];

    // The generations that are finished in this attempt.
    private int _finished;

    /// <summary>Tells the new agent what was done. They come before the messages of the request.</summary>
    public IReadOnlyList<ChatMessage> Notes => _notes;

    /// <summary>The later messages of the person that have joined the answer before the update.</summary>
    public IEnumerable<ChatMessage> Steering => _finished == 0
        ? []
        : context.Transcript.Entries.Skip(1).SelectMany(entry => entry.Messages)
            .Where(message => message is { AuthorName: null } && message.Role == ChatRole.User);

    /// <summary>The member that has worked last, or null.</summary>
    public string? ActiveMember { get; private set; }

    private CancellationToken Stop => context.CancellationToken;

    /// <summary>Finishes the work of all generations before this one.</summary>
    public async Task FinishAsync(int generation, Successors successors)
    {
        for (; _finished < generation; _finished++)
        {
            // Each generation has recalled the calls of those before it, and must do so again in a replay.
            var step = $"handover {_finished + 1}";
            var earlier = (await context.Steps.FindAsync(step))?.Deserialize<Result>(AgentJson.Options);
            var work = await FinishWorkAsync(successors, earlier?.Operations ?? int.MaxValue);
            var result = earlier ?? await context.Steps.FindOrRunAsync(step, () => Task.FromResult(Summarize(work, successors)));

            context.Models.Names.BeginGeneration(_finished + 1);
            ActiveMember = result.ActiveMember ?? ActiveMember;
            if (result.Note is { } note) _notes.Add(ExchangeNotes.ToMessage(note));
            context.Turn.AddReplacedCalls(result.Calls);
        }
    }

    /// <summary>Runs all at once, since members may wait for different people.</summary>
    /// <param name="operations">The number of operations in the history at the end of the generation.</param>
    private async Task<Work[]> FinishWorkAsync(Successors successors, int operations)
    {
        var calls = context.TaskHistory.ListUnreachedCalls().FindAll(call => call.Number <= operations);
        List<Func<Task<Work>>> work = [];
        List<string> tools = [];
        foreach (var call in calls)
        {
            // A member without a model cannot be told what it has done, so its next run gets the earlier result. Other
            // calls are those of tools, or of the program's own code, which makes them again.
            var subTask = await context.TaskHistory.FindSubTaskAsync(call);
            if (subTask is { Request: var request } && ChatInput.Is(request.Input) && AgentId.IsConversation(request.Agent))
                work.Add(() => FinishMemberAsync(successors, call, subTask));
            else if (subTask is not null && successors.IsOfMember(subTask.Request))
                context.TaskHistory.ReuseCallsOf(call.Begun.Name);
            else
                tools.Add(call.Begun.Name);
        }

        var runs = context.Models.Names.ListDirect(_finished);
        work.InsertRange(0, runs.Select(run => (Func<Task<Work>>)(() => FinishRunAsync(successors, new ResumedRun(run.Prefix, run.Member), tools))));
        context.Turn.Update.IsHandedOver |= work.Count > 0;
        return await Task.WhenAll(work.Select(finish => finish()));
    }

    private static async Task<Work> FinishRunAsync(Successors successors, ResumedRun run, List<string> capabilities)
    {
        await successors.ResumeAsync(run, capabilities);
        var begun = run.Results.Where(ended => ended.Result as string != ResumedRun.NotBegun);
        return new Work(run.Member, [.. begun.Select(ended => new Call(ended.Call.Content, Edit(ended.Call), ended.Result))]);

        static FunctionCallContent Edit(ModelCall call) => call.Amendment?.Arguments is { } edits
            ? new(call.Content.CallId, call.Content.Name, ApprovalEdit.Apply(edits, call.Content.Arguments))
            : call.Content;
    }

    /// <summary>A keyed member ends its answer in its own task.</summary>
    private async Task<Work> FinishMemberAsync(Successors successors, RecordedOperation call, TaskInfo subTask)
    {
        try
        {
            await context.FinishCallAsync<JsonElement>(call, subTask);
        }
        catch (SubTaskException)
        {
            // Its finished calls count all the same.
            await context.Turn.HaltIfEndedAsync();
        }

        var ended = await context.TaskHistory.FindSubTaskAsync(call) ?? subTask;
        var store = context.Services.GetRequiredService<TranscriptStore>();
        List<TranscriptEntry> entries;
        using (context.TaskHistory.KeepAwake(endsByItself: true))
            entries = await Retry.WhileUnavailableAsync(() => MemberCalls.ReadAsync(ExchangeAddress.Of(ended), hasEnded: true, store, Stop), Stop);
        if (ended is { State: TaskState.Cancelled, Problem.Message: RetiredMember.Reason })
            entries.AddRange(await new RetiredMember(ended, successors, context).FinishAsync(entries, $"retired {call.Number}/"));

        using var awake = context.TaskHistory.KeepAwake(endsByItself: true);
        if (entries is [{ SharesCalls: true }, ..]) await context.Transcript.CatchUpWithAsync(entries);
        return new Work(call.Begun.Name,
        [
            .. from made in ExchangeCalls.Of(entries).All
               where made is { Result: not null, IsUndone: false } && !Handoffs.Is(made.Content.Name)
               select new Call(made.Proposed, made.Content, ((FunctionResultContent)made.Result!.Contents[0]).Result),
        ]);
    }

    private Result Summarize(Work[] work, Successors successors)
    {
        var calls = work.SelectMany(one => one.Calls).Where(call => !ReplacedCalls.IsRecalled(call.Result)).ToList();
        Dictionary<string, string> results = [];
        foreach (var call in calls.Where(call => CallResults.StateOf(call.Result) != ToolCallState.Failed).Reverse())
        {
            foreach (var content in new[] { call.Made, call.Proposed })
            {
                if (CallResults.StateOf(call.Result) == ToolCallState.Completed)
                    ReplacedCalls.Add(results, content, call.Result, FunctionResult.FindFile(call.Result));
                ReplacedCalls.AddSimilar(results, content, successors.FindPresentName(content.Name) ?? content.Name, call.Result);
            }
        }

        // These would tell approvers of an earlier answer, which there is not.
        foreach (var call in calls) results.Remove(call.Made.Name);

        var note = ExchangeNotes.OfBegun(calls.Select(call => (call.Made, call.Result, IsEdited: call.Made != call.Proposed)));
        var active = (work.LastOrDefault(one => one.Calls.Count > 0) ?? work.LastOrDefault())?.Member;
        return new Result(note, results, active == "" ? null : active, context.TaskHistory.ListOperationsHere().LastOrDefault()?.Number ?? 0);
    }

    private sealed record Call(FunctionCallContent Proposed, FunctionCallContent Made, object? Result);

    private sealed record Work(string Member, List<Call> Calls);

    /// <summary>What a generation leaves to the next one. It is stored, since it depends on the tools of that one.</summary>
    private sealed record Result(string? Note, Dictionary<string, string> Calls, string? ActiveMember, int Operations);
}
