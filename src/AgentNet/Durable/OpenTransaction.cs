using AgentNet.Durable.Operations;

namespace AgentNet.Durable;

/// <summary>Refuses calls and waits while a transaction of the application is open. The task would sleep with its locks held.</summary>
internal static class OpenTransaction
{
    private static readonly AsyncLocal<(TaskHistory? History, string Commit)> Current = new();

    public static async Task<T> RunAsync<T>(TaskHistory? history, string commit, Func<Task<T>> work)
    {
        Current.Value = (history, commit);
        return await work();
    }

    public static void Check(TaskHistory history, Operation operation)
    {
        if (operation is StepOperation || Current.Value.History != history) return;

        throw new InvalidOperationException(
            $"The work of the commit '{Current.Value.Commit}' calls, asks or waits while its transaction is open. Do that before the commit, or add "
            + "the task to the outbox.");
    }
}
