using System.Runtime.CompilerServices;
using AgentNet.Durable.Scheduling;

namespace AgentNet.EntityFrameworkCore;

/// <summary>Refuses a second commit with the same name in one run of a step, which would get the result of the first and do nothing.</summary>
internal static class CommitNames
{
    private static readonly ConditionalWeakTable<object, HashSet<string>> Used = [];

    public static Use Take(TaskContext task, string id, string name)
    {
        var history = task.TaskHistory;
        var used = Used.GetOrCreateValue(history?.CurrentStep ?? (object)task);
        bool isFirst;
        if (history?.CurrentStep is not null && CodeScope.Current?.Tries is { } tries)
        {
            // Each try of the step may use the name once.
            lock (history.Lock) isFirst = tries.GetValue($"commit {id}", () => Add() ? "first" : "repeated") == "first";
        }
        else
        {
            isFirst = Add();
        }

        return isFirst
            ? new Use(used, id)
            : throw new InvalidOperationException($"The name '{name}' is used for a second commit, which would do nothing. In a loop, put the id of the item into the name.");

        bool Add()
        {
            lock (used) return used.Add(id);
        }
    }

    public readonly struct Use(HashSet<string> used, string id)
    {
        /// <summary>Lets the code try a failed commit again.</summary>
        public void Release()
        {
            lock (used) used.Remove(id);
        }
    }
}
