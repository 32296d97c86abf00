using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Turns;

/// <summary>
/// Collects the <see cref="ReplacedCalls"/> of an exchange. Transcripts have the calls of agents and their members for good. The histories of the
/// replaced tasks have all others, until these tasks expire.
/// </summary>
internal sealed class ReplacedCallReader(ExchangeServices exchanges, StoredCalls stored)
{
    public async Task<Dictionary<string, string>> ReadAsync(ExchangeWriter own, CancellationToken stop)
    {
        Dictionary<string, string> results = [];
        for (var replaced = own.Entries[0].Replaces; replaced is { } position;)
        {
            var entries = await MemberCalls.ReadAsync(new(own.Owner, position), hasEnded: false, exchanges.Store, stop);
            if (entries is not [{ TaskId: { } taskId } first, ..]) break;

            List<ExchangeCall> shown = [];
            var recorded = await stored.ReadAsync(taskId, stop);
            foreach (var task in await exchanges.Tasks.FindAsync(new FindTasks { BelowIds = { taskId }, Limit = int.MaxValue }, stop))
            {
                if (task is { Usage: not null } or { Request.TakesBack: true }) recorded.AddRange(await stored.ReadAsync(task.Request.Id, stop));
                if (!ChatInput.Is(task.Request.Input)) continue;

                ReplacedCalls.AddTask(results, Tenant.Current.Enter(task.Request.Id));
                shown.AddRange(ExchangeCalls.Of(await MemberCalls.ReadAsync(ExchangeAddress.Of(task), hasEnded: false, exchanges.Store, stop)).All.Reverse());
            }

            Add(results, [.. shown, .. ExchangeCalls.Of(entries).All.Reverse()], recorded, isUpdated: !await stored.IsOfThisBuildAsync(taskId, stop));
            replaced = first.Replaces;
        }

        return results;
    }

    /// <param name="isUpdated">Whether the functions may have other names or parameters by now.</param>
    private static void Add(Dictionary<string, string> results, List<ExchangeCall> shown, List<StoredCalls.Call> recorded, bool isUpdated)
    {
        var undone = recorded.Where(call => call.IsUndone).Select(call => call.Content)
            .Concat(shown.Where(call => call.IsUndone).Select(call => call.Proposed)).Select(ReplacedCalls.KeyOf).ToHashSet();
        foreach (var call in shown)
        {
            if (call is not { State: ToolCallState.Completed, Result.Contents: [FunctionResultContent result, ..] contents }) continue;

            // After a person has changed the arguments, the model may send either.
            foreach (var content in new[] { call.Content, call.Proposed })
                AddOne(content, result.Result, contents.OfType<HostedFileContent>().FirstOrDefault());
        }

        foreach (var call in recorded.Where(call => CallResults.StateOf(call.Result) == ToolCallState.Completed))
            AddOne(call.Content, call.Result, FunctionResult.FindFile(call.Result));

        void AddOne(FunctionCallContent call, object? result, HostedFileContent? file)
        {
            if (undone.Contains(ReplacedCalls.KeyOf(call))) return;
            ReplacedCalls.Add(results, call, result, file);
            if (isUpdated && !Handoffs.Is(call.Name)) ReplacedCalls.AddSimilar(results, call, call.Name, result);
        }
    }
}
