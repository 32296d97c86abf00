using System.Security.Cryptography;
using System.Text;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet;

/// <summary>Keys by which other services recognize a repeated request.</summary>
public sealed partial class TaskContext
{
    private static readonly AsyncLocal<(object? Step, string Name)> NamedWork = new();

    /// <summary>
    /// The idempotency key of the running step or tool call, or else of the task. It stays the same when that work runs again after a crash or in a
    /// retry, and differs for all other work, including work that is done anew after its undo. It has the form of a UUID.
    /// </summary>
    public string IdempotencyKey
    {
        get
        {
            var call = NamedWork.Value is (var step, { } name) && step == TaskHistory?.CurrentStep ? name : "";
            return new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{FirstTaskId}\0{TaskHistory?.NameCurrentWork()}\0{call}")).AsSpan(0, 16)).ToString();
        }
    }

    /// <summary>The stored id of this task, or of the first one if this is a retry.</summary>
    internal string FirstTaskId => Tenant.Current.Enter(Request.RetryOf.LastOrDefault() ?? TaskId);

    /// <summary>The token of this attempt.</summary>
    internal Token Token => _run.Attempt.Token;

    /// <summary>Tells this task from a deleted one that had its id. It is 0 if the coordinator runs a release before 0.5.</summary>
    internal long TreeNumber => _run.TreeNumber;

    /// <summary>Gives the rest of the calling async method a key of its own, although it is no step.</summary>
    internal void NameWork(string name) => NamedWork.Value = (TaskHistory?.CurrentStep, name);
}
