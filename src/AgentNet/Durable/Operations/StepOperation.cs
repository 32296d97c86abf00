using AgentNet.Agents;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Values;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable.Operations;

/// <summary>Code of the task whose result is stored. The operations inside it are left out of a replay once it has ended.</summary>
internal abstract class StepOperation(OperationKind kind, string name, Type resultType) : Operation(kind, name)
{
    private const string What = "result of the step";

    /// <summary>The code inside it, once that runs. A race has several branches.</summary>
    public CodeScope[] Branches { get; protected set; } = [];

    /// <summary>An earlier use of the same name that is still running, and whose result this one gets.</summary>
    public Task? Earlier { get; init; }

    /// <summary>An exception that its code has turned into a result, as the function of a model does.</summary>
    public Exception? Reported { get; set; }

    /// <summary>Whether its code has no effects but its own operations. Only such a step may contain an undo, since it must run again to find that.</summary>
    public bool MayRunAgain { get => field || Begun.Kind == OperationKind.Race; init; }

    /// <summary>Whether a dry run may enter its code, which then calls <see cref="TaskHistory.HaltIfDryAsync"/> before any effect.</summary>
    public bool HaltsInDryRun { get; init; }

    /// <summary>Whether its beginning is stored before its code runs, so that a later attempt knows of it after any crash.</summary>
    public bool IsStoredFirst { get; init; }

    /// <summary>Runs when its beginning is recorded and not yet stored, so that what this writes shares that commit. A failure ends the attempt.</summary>
    public Func<Task>? Announce { get; init; }

    /// <summary>False if its exception may contain a prompt or a key.</summary>
    public bool IsLogged { get; init; } = true;

    /// <summary>Whether its code has begun and not ended.</summary>
    public bool IsRunning => Branches.Length > 0 && Outcome is null;

    /// <summary>Code that only waits for its own operations does not keep the task awake.</summary>
    public override bool IsWorking => Branches.Length == 0 || Array.Exists(Branches, branch => branch.OpenCount == 0);

    public sealed override async Task<Outcome?> WorkAsync()
    {
        if (Earlier is not null) await Earlier;
        if (await History.FindValueAsync(Slot) is { } known)
        {
            var found = Read(() => ResultJson.Read(known, resultType), wasRead: true, What);
            found.End.SkippedAt = History.Now;
            return found;
        }

        // Steps that are begun together run in parallel, also if they compute.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var value = await RunAsync();
        try
        {
            var content = JsonSerializer.SerializeToUtf8Bytes(value, resultType, AgentJson.Options);
            var end = new OperationEnded { Loss = ResultJson.FindUnstored(value, resultType) ?? "" };
            var (warning, difference) = Check(end, value, content);
            end.IsLossy = warning is not null;
            end.Difference = difference ?? "";

            // This run has the right object, so only a replay may have to be held.
            if (difference is not null) History.Advise(CodeWarnings.ResultDiffers(Begun.Name, difference));
            return new Outcome(end, value) { SlotContent = content, Warning = warning };
        }
        catch (Exception wrong) when (wrong is JsonException or NotSupportedException or ArgumentException)
        {
            return Outcome.OfFailure(wrong) with { Warning = CodeWarnings.ResultUnreadable(Begun.Name, $"it cannot be stored. {wrong.Message}") };
        }
    }

    public sealed override async Task<Outcome> RecallAsync(OperationEnded end)
    {
        var content = await History.ReadValueAsync(Slot);
        var outcome = Read(() => ResultJson.Read(content, resultType), wasRead: true, What);
        if (outcome.IsMismatch) return outcome;

        if (end.Difference != "") History.WarnOfChangedValue(CodeWarnings.ResultDiffers(Begun.Name, end.Difference));
        return end.IsLossy ? outcome with { Warning = Check(end, outcome.Value, content).Warning } : outcome;
    }

    /// <summary>Returns a new step with the same work.</summary>
    public virtual StepOperation Repeat(string newName) => throw new NotSupportedException();

    protected abstract Task<object?> RunAsync();

    protected static async Task<object?> RunAsync<T>(CodeScope branch, Func<Task<T>> code)
    {
        CodeScope.Current = branch;
        var running = code();
        branch.Running = running;
        return await running;
    }

    private (CodeWarning? Warning, string? Difference) Check(OperationEnded end, object? value, byte[] content)
    {
        var (loss, difference) = end.Loss != "" ? (end.Loss, null) : ResultJson.Compare(value, content, resultType);
        return (loss is null ? null : CodeWarnings.ResultUnreadable(Begun.Name, loss), difference);
    }
}
