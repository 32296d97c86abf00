using AgentNet.Costs;
using AgentNet.Messages;
using Google.Protobuf;

namespace AgentNet.Tasks;

/// <summary>Hands the costs of models to the store, independently of the tasks: a task may stay open for months.</summary>
public sealed partial class CoordinatorLoop
{
    private List<Action>? _afterStoringCosts;

    internal UnstoredCosts UnstoredCosts => tasks.Costs.Unstored;

    /// <summary>Called after the replay, with the last turn whose costs the store has.</summary>
    /// <param name="readUses">Reads the store as of that turn, see <see cref="Caps.SpendingCaps.Load"/>.</param>
    internal void StartCosts(long storedTurn, Func<bool, int, IEnumerable<StoredUse>> readUses)
    {
        UnstoredCosts.ForgetUntil(storedTurn);
        tasks.Spending.Load(tasks.Costs, readUses, tasks.Now);
    }

    /// <summary>Returns changes to store, unless there are none or some are being stored.</summary>
    internal List<CostChange>? BeginStoringCosts()
    {
        if (_afterStoringCosts is not null || UnstoredCosts.Next(_writtenTurn) is not { Count: > 0 } next) return null;

        _afterStoringCosts = [];
        return next;
    }

    /// <summary>The costs up to this turn are stored. Null when that has failed.</summary>
    internal void FinishStoringCosts(long? turn)
    {
        if (turn is { } last) UnstoredCosts.ForgetUntil(last);
        _afterStoringCosts?.ForEach(AfterWrite);
        _afterStoringCosts = null;
    }

    /// <summary>Answers once no write is under way that could still name the person.</summary>
    private void Forget(ForgetCosts forget, Action<IMessage> answer)
    {
        tasks.Costs.Forget(forget.Tenant, forget.Person);
        tasks.Spending.Forget(forget.Tenant, forget.Person);
        (_afterStoringCosts ?? _answers).Add(() => answer(new CostsForgotten()));
    }
}
