using AgentNet.AI.Exchanges;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.AI.Inspection;

/// <summary>Finds the steps around a question. The id of a sub-task has the slot of its call, and so have the ids of the tasks below it.</summary>
internal sealed class QuestionSteps(HistoryStore histories) : IQuestionSteps
{
    public async Task<ILookup<string, string>> FindAsync(string storedTaskId, IEnumerable<string> questionIds, CancellationToken cancellationToken)
    {
        var history = await histories.ReadAsync(storedTaskId, cancellationToken);

        // The slot of a repeated call begins with that of the first one.
        var open = history.Operations.Where(one => one is { Begun.Kind: OperationKind.Call, End: null }).OrderByDescending(one => one.Begun.Slot.Length);
        return questionIds.SelectMany(StepsAround, (id, step) => (id, step)).ToLookup(found => found.id, found => found.step);

        IEnumerable<string> StepsAround(string id)
        {
            var call = open.Where(one => PlaceOf(one, id) >= 0).MinBy(one => PlaceOf(one, id));
            for (var step = call?.Parent; step is not null; step = step.Parent) yield return step.Begun.Name;
        }
    }

    private static int PlaceOf(RecordedOperation call, string id) =>
        TaskIds.Below(id, "").IndexOf(TaskIds.Below(call.Begun.Slot, ""), StringComparison.Ordinal);
}
