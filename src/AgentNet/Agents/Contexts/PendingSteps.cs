using AgentNet.Messages;

namespace AgentNet.Agents.Contexts;

/// <summary>
/// The steps of an attempt that the coordinator has not stored yet. They travel with the attempt's next request or with its result, which saves a
/// request and an answer for each. The coordinator ignores a step that it gets again.
/// </summary>
internal sealed class PendingSteps(TimeProvider clock)
{
    // Other tasks may wait for the model of which a step reports an answer.
    private static readonly TimeSpan TimeToSend = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TimeToStore = TimeSpan.FromSeconds(2);

    private readonly List<Step> _steps = [];

    /// <summary>Completes when the step is stored.</summary>
    /// <param name="mayWait">Whether the step may wait for another request.</param>
    /// <param name="sendAlone">Called if no other request has had the step stored in time.</param>
    /// <param name="stop">Ends the wait for another request.</param>
    public async Task ReportAsync(RecordStep record, bool mayWait, Func<RecordStep, Task> sendAlone, CancellationToken stop)
    {
        var step = new Step(record);
        lock (_steps) _steps.Add(step);
        if (mayWait) await step.Stored.Task.WaitAsync(TimeToSend, clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (mayWait && step.IsSent) await step.Stored.Task.WaitAsync(TimeToStore, clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!step.Stored.Task.IsCompleted) await sendAlone(step.Record);
        lock (_steps) _steps.Remove(step);
    }

    /// <summary>Returns the steps for a request that is about to be sent, or null if there are none.</summary>
    public Batch? Take()
    {
        lock (_steps)
        {
            if (_steps.Count == 0) return null;

            foreach (var step in _steps) step.IsSent = true;
            return new Batch([.. _steps.Where(step => !step.Stored.Task.IsCompleted)]);
        }
    }

    public sealed class Batch(Step[] steps)
    {
        public IEnumerable<RecordStep> Records => steps.Select(step => step.Record);

        /// <summary>Notes that the coordinator has the steps, but may still lose them. A repetition must not pass for a later answer of the model.</summary>
        public void MarkReceived()
        {
            foreach (var step in steps) step.Record = new RecordStep(step.Record) { Outcome = null };
        }

        public void MarkStored()
        {
            foreach (var step in steps) step.Stored.TrySetResult();
        }
    }

    public sealed class Step(RecordStep record)
    {
        public RecordStep Record { get; set; } = record;

        public bool IsSent { get; set; }

        public TaskCompletionSource Stored { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
