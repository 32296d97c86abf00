using Akka.Event;

namespace AgentNet.Tasks;

/// <summary>Stores the costs of models.</summary>
public sealed partial class Coordinator
{
    private const string StoreCostsLater = "store costs later";

    /// <summary>Reads what the store has of the costs, again if the last coordinator has added to it meanwhile.</summary>
    private void StartCosts()
    {
        do Loop.StartCosts(_store.Costs.GetStoredTurn(), _store.Costs.ReadUses);
        while (!Loop.Tasks.Spending.IsEmpty && _store.Costs.GetStoredTurn() != Loop.UnstoredCosts.StoredTurn);
    }

    private void ReceiveCosts()
    {
        Command<StoreCosts>(_ =>
        {
            if (Loop.BeginStoringCosts() is not { } changes) return;

            var storedTurn = Loop.UnstoredCosts.StoredTurn;
            InBackground("costs", () => _store.Costs.SaveAsync(changes, storedTurn)).PipeTo(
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
