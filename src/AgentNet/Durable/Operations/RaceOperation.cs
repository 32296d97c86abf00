using AgentNet.Durable.Scheduling;
using AgentNet.Messages;

namespace AgentNet.Durable.Operations;

/// <summary>A step that ends with the first of its branches. The others get no more outcomes, and their sub-tasks are cancelled.</summary>
internal sealed class RaceOperation<T>(string name, Func<Task<T>>[] branches) : StepOperation(OperationKind.Race, name, typeof(T))
{
    public override string SlotOf(int count) => $"first {count} {Begun.Name}";

    protected override async Task<object?> RunAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Scope.Stop);
        Branches = Array.ConvertAll(branches, _ => new CodeScope(History, this, stop.Token));
        Task<object?>[] running = [.. Branches.Zip(branches, RunAsync)];
        var winner = await Task.WhenAny(running);
        var losers = History.Withdraw(this, hasFailed: !winner.IsCompletedSuccessfully);
        History.Undos?.NoteLosers(this, Branches[Array.IndexOf(running, winner)]);
        await stop.CancelAsync();

        // A failure may end the attempt, and the next one then needs the other calls.
        if (winner.IsCompletedSuccessfully) await Task.WhenAll(losers.OfType<CallOperation>().Select(call => call.CancelAsync()));
        return await winner;
    }
}
