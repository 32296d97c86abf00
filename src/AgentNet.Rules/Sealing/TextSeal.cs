using AgentNet.Messages;
using Google.Protobuf;

namespace AgentNet.Sealing;

/// <summary>
/// Encrypts the texts of progress, errors and warnings, which often repeat a part of the input. They are encrypted only on their way into the store,
/// and decrypted when they are read, so that the code in between sees plain texts.
/// </summary>
/// <param name="key">The key of the store.</param>
internal sealed class TextSeal(SealKey key)
{
    /// <summary>What earlier versions show in place of a text.</summary>
    internal const string Placeholder = "(encrypted)";

    /// <summary>Returns the message itself if it has no such texts, and otherwise a copy.</summary>
    public Turn Seal(Turn turn)
    {
        if (!turn.Events.Any(happened => TextsOf(happened).Any(IsPlain))) return turn;

        var copy = turn.Clone();
        foreach (var happened in copy.Events) Seal(happened.TaskId, TextsOf(happened));
        return copy;
    }

    /// <inheritdoc cref="Seal(Turn)"/>
    public TaskInfo Seal(TaskInfo task)
    {
        if (!TextsOf(task).Any(IsPlain)) return task;

        var copy = task.Clone();
        Seal(copy.Request.Id, TextsOf(copy));
        return copy;
    }

    /// <summary>Returns a copy.</summary>
    public DeadLetter Seal(DeadLetter letter)
    {
        var copy = letter.Clone();
        Seal(copy.Id, [copy.Reason]);
        return copy;
    }

    /// <summary>Replaces the tasks and turns of a snapshot, which may be in use elsewhere.</summary>
    public void Seal(CoordinatorSnapshot snapshot)
    {
        for (var index = 0; index < snapshot.OpenTasks.Count; index++) snapshot.OpenTasks[index] = Seal(snapshot.OpenTasks[index]);
        for (var index = 0; index < snapshot.RecentTurns.Count; index++) snapshot.RecentTurns[index] = Seal(snapshot.RecentTurns[index]);
        for (var index = 0; index < snapshot.UnstoredTasks.Count; index++)
            snapshot.UnstoredTasks[index] = new UnstoredTask { Turn = snapshot.UnstoredTasks[index].Turn, Task = Seal(snapshot.UnstoredTasks[index].Task) };
    }

    /// <summary>Decrypts the texts of a message that was just read, and returns it. A text whose key is missing keeps its placeholder.</summary>
    public static Turn Open(Turn turn)
    {
        if (SealKey.IsAnyKnown)
            foreach (var happened in turn.Events) Open(happened.TaskId, TextsOf(happened));
        return turn;
    }

    /// <inheritdoc cref="Open(Turn)"/>
    public static TaskInfo Open(TaskInfo task)
    {
        if (SealKey.IsAnyKnown) Open(task.Request.Id, TextsOf(task));
        return task;
    }

    /// <inheritdoc cref="Open(Turn)"/>
    public static DeadLetter Open(DeadLetter letter)
    {
        Open(letter.Id, [letter.Reason]);
        return letter;
    }

    /// <inheritdoc cref="Open(Turn)"/>
    public static CoordinatorSnapshot Open(CoordinatorSnapshot snapshot)
    {
        foreach (var task in snapshot.OpenTasks.Concat(snapshot.UnstoredTasks.Select(unstored => unstored.Task))) Open(task);
        foreach (var turn in snapshot.RecentTurns) Open(turn);
        return snapshot;
    }

    // TextSealTests fails if these two miss a place.
    private static IEnumerable<IMessage?> TextsOf(TaskEvent happened) =>
    [
        happened.Progressed, happened.AttemptEnded?.Problem, happened.Ended?.Problem, happened.LateResult?.Problem, happened.Step,
        happened.Undo?.Ending?.Problem, .. happened.Woken?.Task is { } task ? TextsOf(task) : [],
    ];

    private static IEnumerable<IMessage?> TextsOf(TaskInfo task) =>
        [task.Progress, task.Problem, task.Undo?.Ending?.Problem, .. task.Attempts.Select(attempt => attempt.Problem), .. task.Steps];

    private static bool IsPlain(IMessage? text) => text switch
    {
        Problem problem => problem is { Message: not "", SealedMessage.IsEmpty: true },
        Progress progress => progress is { Message: not "", SealedMessage.IsEmpty: true },

        // Other steps have only the name of a model or a function there.
        TaskStep step => step is { What: not "", SealedWhat.IsEmpty: true } && (TaskStep.IsUndo(step.Name) || TaskStep.FindWarningCode(step.Name) is not null),
        _ => false,
    };

    private static void Open(string owner, IEnumerable<IMessage?> texts)
    {
        foreach (var text in texts)
        {
            switch (text)
            {
                case Problem problem when TryOpen(problem.SealedMessage) is { } message:
                    (problem.Message, problem.SealedMessage) = (message.ToStringUtf8(), ByteString.Empty);
                    break;
                case Progress progress when TryOpen(progress.SealedMessage) is { } message:
                    (progress.Message, progress.SealedMessage) = (message.ToStringUtf8(), ByteString.Empty);
                    break;
                case TaskStep step when TryOpen(step.SealedWhat) is { } what:
                    (step.What, step.SealedWhat) = (what.ToStringUtf8(), ByteString.Empty);
                    break;
            }
        }

        ByteString? TryOpen(ByteString content) =>
            !content.IsEmpty && SealKey.TryOpenPayload(owner, content.Span) is { } opened ? UnsafeByteOperations.UnsafeWrap(opened) : null;
    }

    private void Seal(string owner, IEnumerable<IMessage?> texts)
    {
        foreach (var text in texts.Where(IsPlain))
        {
            switch (text)
            {
                case Problem problem:
                    (problem.SealedMessage, problem.Message) = (Encrypt(ByteString.CopyFromUtf8(problem.Message)), Placeholder);
                    break;
                case Progress progress:
                    (progress.SealedMessage, progress.Message) = (Encrypt(ByteString.CopyFromUtf8(progress.Message)), Placeholder);
                    break;
                case TaskStep step:
                    (step.SealedWhat, step.What) = (Encrypt(ByteString.CopyFromUtf8(step.What)), Placeholder);
                    break;
            }
        }

        ByteString Encrypt(ByteString content) => UnsafeByteOperations.UnsafeWrap(key.Seal(owner, content.Span));
    }
}
