using Google.Protobuf;

namespace AgentNet.Messages;

public sealed partial class Turn
{
    private byte[]? _bytes;
    private int _eventBytes;

    /// <summary>Reads a turn that may keep these bytes.</summary>
    public static Turn Read(byte[] bytes)
    {
        var turn = Parser.ParseFrom(bytes);
        turn._bytes = bytes;
        return turn;
    }

    /// <summary>Returns the turn as bytes, for the journal and for other nodes. Do not change it afterwards.</summary>
    public byte[] Write()
    {
        if (_bytes is not null) return _bytes;

        var bytes = GC.AllocateUninitializedArray<byte>(_eventBytes == 0 ? CalculateSize() : 1 + CodedOutputStream.ComputeInt64Size(Sequence) + _eventBytes);
        this.WriteTo(bytes);
        return _bytes = bytes;
    }

    /// <summary>Adds an event whose size is known, so that it need not be computed again. Use it for all events of the turn, or for none.</summary>
    internal void Add(TaskEvent happened, int size)
    {
        Events.Add(happened);
        _eventBytes += 1 + CodedOutputStream.ComputeLengthSize(size) + size;
    }

    public bool Mentions(HashSet<string> taskIds) => Events.Any(happened => taskIds.Contains(happened.TaskId));

    /// <summary>Returns the same events without the inputs, results and texts of these tasks.</summary>
    public Turn Without(HashSet<string> taskIds)
    {
        if (!Mentions(taskIds)) return this;

        var turn = Clone();
        foreach (var happened in turn.Events.Where(happened => taskIds.Contains(happened.TaskId)))
        {
            if (happened.Submitted is { } submitted)
            {
                (submitted.Input, submitted.Name) = (null, "");
                submitted.Labels.Clear();
            }

            if (happened.Progressed is { } progressed) (progressed.Message, progressed.Details) = ("", null);
            if (happened.Part is not null) happened.Part = new Payload();
            if (happened.AttemptEnded is { Problem: { } reason }) reason.Message = "";
            if (happened.Ended is { } ended) (ended.Result, ended.Problem) = (null, ended.Problem is null ? null : new Problem { Code = ended.Problem.Code });
            if (happened.Slept is { } slept) slept.Memory = null;
            if (happened.Woken is { Task: { } woken })
            {
                (woken.Request.Input, woken.Request.Name, woken.Progress, woken.Memory) = (null, "", null, null);
                woken.Request.Labels.Clear();
            }

            if (happened.LateResult is { } late) (late.Output, late.Problem) = (null, null);
        }

        return turn;
    }
}
