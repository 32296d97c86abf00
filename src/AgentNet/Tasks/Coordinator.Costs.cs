using Akka.Event;

namespace AgentNet.Tasks;

/// <summary>Stores the costs of models.</summary>
public sealed partial class Coordinator
{
    private const string StoreCostsLater = "store costs later";

    private void ReceiveCosts()
    {
        Command<StoreCosts>(_ =>
        {
            if (Loop.BeginStoringCosts() is not { } changes) return;

            var storedTurn = Loop.UnstoredCosts.StoredTurn;
            Task.Run(() => _store.Costs.SaveAsync(changes, storedTurn)).PipeTo(
                Self,
                success: turn => new CostsStored(turn),
                failure: error =>
                {
                    _log.Warning(error, "The costs of {0} requests could not be stored. Trying again.", changes.Count);
                    return new CostsStored(null);
                });
        });
        Command<CostsStored>(stored =>
        {
            Loop.FinishStoringCosts(stored.Turn);
            if (stored.Turn is null) Timers.StartSingleTimer(StoreCostsLater, new StoreCosts(), StoreRetryDelay);
            Write();
        });
    }

    private void StoreCostsSoon()
    {
        if (!Loop.UnstoredCosts.IsEmpty && !Timers.IsTimerActive(StoreCostsLater)) Timers.StartSingleTimer(StoreCostsLater, new StoreCosts(), StoreDelay);
    }

    private sealed record StoreCosts;
    private sealed record CostsStored(long? Turn);
}
