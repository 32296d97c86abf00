using System.Text.Json;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using AgentNet.Common;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Updates;

/// <summary>Finishes the open call of a keyed member whose agent is gone, in the task of its team. See <see cref="RetiredMemberFinder"/>.</summary>
/// <param name="member">Its cancelled task.</param>
internal sealed class RetiredMember(TaskInfo member, Successors successors, TaskContext context)
{
    public const string Reason = "An update has removed its agent, so its team finishes its work.";

    private const string Uncertain = "Error: an update has removed the agent of this call while it ran. It may or may not have taken effect.";

    private TaskHistory History => context.TaskHistory;

    /// <summary>Returns the entries that end the open calls of its transcript.</summary>
    /// <param name="prefix">Precedes the names of the steps for this member.</param>
    public async Task<List<TranscriptEntry>> FinishAsync(List<TranscriptEntry> entries, string prefix)
    {
        var calls = ExchangeCalls.Of(entries);
        var open = calls.All.Where(call => calls.IsRunning(call) && !Handoffs.Is(call.Content.Name)).ToList();
        if (open is not [{ AwaitsApproval: true } waiting])
        {
            foreach (var call in open) await HoldAsync(call.Content.Name, $"{prefix}{call.Content.CallId}");
            return open.ConvertAll(call => End(call, Uncertain));
        }

        var (record, approvals) = await ReadApprovalsAsync();
        var answers = approvals.ConvertAll(given => given.Answer);
        if (answers.Select(StoredVerdict.FindDenial).FirstOrDefault(denial => denial is not null) is { } denied) return [End(waiting, denied)];

        var edits = answers.Select(answer => answer.Arguments).FirstOrDefault(arguments => arguments is not null);
        if (edits is not null) waiting.Edit(edits.Value);
        var made = new FunctionCallContent(waiting.Content.CallId, waiting.Content.Name, waiting.Content.Arguments ?? new Dictionary<string, object?>());
        await context.Steps.FindOrRunAsync(
            RunNames.StepOf(prefix, 1),
            () => Task.FromResult(JsonSerializer.SerializeToElement(new ChatResponse(new ChatMessage(ChatRole.Assistant, [made])), ChatInput.Json)));

        var run = new ResumedRun(prefix, member.Request.Capability)
        {
            Approvals = approvals.GroupBy(given => given.Addressee, given => given.Answer with { Arguments = null })
                .ToDictionary(given => given.Key, given => new Queue<Answer>(given)),
            Approval = record?.WithEdits(edits),
        };
        await successors.ResumeAsync(run, capabilities: []);
        var end = End(waiting, run.Results.Select(ended => ended.Result).DefaultIfEmpty(ResumedRun.NotBegun).First());
        return edits is null ? [end] : [new([]) { Call = new CallNote(waiting.Key) { Edits = edits } }, end];
    }

    private static TranscriptEntry End(ExchangeCall call, object? result) =>
        new([new ChatMessage(ChatRole.Tool, [new FunctionResultContent(call.Content.CallId, result)]) { MessageId = call.Key }]);

    private async Task HoldAsync(string function, string place)
    {
        var warning = CodeWarnings.CallObsolete(function, place, $"it was running in '{member.Request.Capability}', which no longer exists");
        context.Turn.Update.Obstacles.Enqueue(warning);
        if (!History.HoldUntilDecided(warning)) await History.HaltIfEndedAsync();
    }

    /// <summary>Returns the record of the member's open function, and the answers that it has got.</summary>
    private async Task<(ApprovalRecord? Record, List<(string Addressee, Answer Answer)> Answers)> ReadApprovalsAsync()
    {
        using var awake = History.KeepAwake(endsByItself: true);
        var (services, stop, id) = (History.Services, context.CancellationToken, Tenant.Current.Enter(member.Request.Id));
        var stored = await Retry.WhileUnavailableAsync(() => services.Store.ReadAsync(id, stop), stop);
        var steps = stored.Operations.Where(record => record is { IsDropped: false, Parent.IsCompleted: false }).GroupBy(record => record.Parent);

        List<(string, Answer)> answers = [];
        foreach (var question in steps.SelectMany(step => EarlierApprovals.ListAmong([.. step])))
        {
            if (await services.FindAsync(TaskIds.OfCall(id, question.Begun.Slot, 1), stop) is { State: TaskState.Completed } asked)
                answers.Add((asked.Request.Addressee, (await services.Payloads.ReadAsync<Answer>(asked.Result, stop))!));
        }

        return (ApprovalRecord.Read(steps.SelectMany(step => step).LastOrDefault(value => value.Begun.Approval is not null)?.Begun), answers);
    }
}
