using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Storage;
using AgentNet.Tasks.Client;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>Asks the coordinator whether it has room for an exchange, before anything of that is stored. See docs/deploy/overload.md.</summary>
public sealed partial class TaskClient
{
    // The coordinator does not know the exchanges between their admission and their submission.
    private readonly Dictionary<(string Capability, string Tenant), int> _pendingExchanges = [];

    /// <summary>Admits a message of a person to a chat. Dispose the result once the task is submitted.</summary>
    /// <exception cref="AgentNetException">The network is overloaded.</exception>
    internal async ValueTask<IDisposable?> AdmitChatAsync(TaskRequest task, CancellationToken cancellationToken)
    {
        if (task.IsAdmitted || !format.CanUse(Feature.Admission)) return null;

        var request = new AdmitExchange { Task = Identify(new TaskRequest(task) { Input = null, Caller = null }, origin: null) };
        var pending = new PendingExchange(this, task, (task.Capability, Tenant.Current.Name));
        request.Pending = pending.Count(1) - 1;
        try
        {
            await AskAsync<ExchangeAdmitted>(request, cancellationToken);
        }
        catch
        {
            pending.Dispose();
            throw;
        }

        task.IsAdmitted = true;
        return pending;
    }

    /// <summary>Admits a task of a program, if it is an exchange and the settings ask for that. Work that agents begin is never refused.</summary>
    /// <param name="isForModel">Whether the caller waits for the answer of a language model, whatever the input is.</param>
    internal ValueTask<IDisposable?> AdmitAsync(TaskRequest task, CancellationToken cancellationToken, bool isForModel = false) =>
        admission.Options.Tasks.RefuseUnderOverload
        && (isForModel || AgentId.IsConversation(task.Agent) || ChatInput.Is(task.Input))
        && task is { ParentId: "", BatchId: "", StartAt: 0, Dependencies.Count: 0, RetryOf.Count: 0 }
        && !Tenant.Current.IsAtWork && !DurableMessage.Is(task)
            ? AdmitChatAsync(task, cancellationToken)
            : default;

    /// <summary>Counts the large inputs of a person against the caps on uploads. Returns null if nothing was counted.</summary>
    private async ValueTask<(List<UploadCount> Counts, long Bytes)?> CountUploadAsync(TaskRequest[] requests, CancellationToken cancellationToken)
    {
        if (!Tenant.Current.IsRestricted || Array.FindAll(requests, task => task.Input?.Inline.Length > PayloadStore.MaxInlineSize) is not [_, ..] large
            || admission.Uploads?.FindCounts() is not [_, ..] counts)
            return null;

        // A repeated request stores nothing, and must get the answer of the first one.
        var known = await FindStoredAsync(new FindTasks { Ids = { large.Select(task => task.Id) }, Limit = large.Length }, cancellationToken);
        var bytes = large.ExceptBy(known.Select(task => task.Request.Id), task => task.Id).Sum(task => (long)task.Input.Inline.Length);
        await admission.Uploads.TakeAsync(counts, bytes, cancellationToken);
        return (counts, bytes);
    }

    private sealed class PendingExchange(TaskClient client, TaskRequest task, (string Capability, string Tenant) key) : IDisposable
    {
        public int Count(int change)
        {
            lock (client._pendingExchanges)
            {
                var count = client._pendingExchanges[key] = client._pendingExchanges.GetValueOrDefault(key) + change;
                if (count == 0) client._pendingExchanges.Remove(key);
                return count;
            }
        }

        public void Dispose()
        {
            // A program may submit the same object again.
            task.IsAdmitted = false;
            Count(-1);
        }
    }
}
