using System.Globalization;
using System.Text;
using AgentNet.Durable.Values;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Durable.Recording;

/// <summary>Stores the exception that has ended an attempt as a payload of its task, since not every task has a history.</summary>
internal sealed class FailureStore(Database database, PayloadStore payloads, ILogger<FailureStore> logger)
{
    // A task lists only its first attempt and the newest ones.
    private const int KeptAttempts = 20;

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Gives up soon when the database is unavailable: the result of the attempt matters more.</summary>
    public async Task TryAddAsync(RunAttempt run, Exception error)
    {
        var taskId = run.Attempt.TaskId;
        try
        {
            var insert = payloads.Insert(taskId, NameOf(run.Number), Encoding.UTF8.GetBytes(StackText.Of(error)));
            List<Statement> statements = [payloads.NoteWrite(taskId), insert];
            if (run.Number > KeptAttempts + 1)
            {
                var oldest = NameOf(run.Number - KeptAttempts);
                statements.Add($"DELETE FROM payloads WHERE owner = {taskId} AND hash LIKE 'failure-%' AND hash > {NameOf(1)} AND hash <= {oldest}");
            }

            await database.WriteAsync(statements).WaitAsync(WriteTimeout);
        }
        catch (Exception failure)
        {
            logger.LogDebug(failure, "The stack trace of task {TaskId} was not stored.", taskId);
        }
    }

    public async Task<string?> FindAsync(string taskId, int attempt, CancellationToken cancellationToken) =>
        await payloads.FindAsync(taskId, NameOf(attempt), cancellationToken) is { } content ? Encoding.UTF8.GetString(content) : null;

    // Names with a space belong to the history.
    private static string NameOf(int attempt) => string.Create(CultureInfo.InvariantCulture, $"failure-{attempt:d10}");
}
