namespace AgentNet.Analyzers.Reading;

/// <summary>An expression that has another value in each run of a method: the clock, a new id, a random number or a sealed value.</summary>
/// <param name="replacement">The member of TaskContext that gives the same value in each run, if there is one.</param>
internal sealed class ChangingValue(IOperation operation, string? replacement)
{
    private static readonly Dictionary<string, string?> Members = new()
    {
        ["DateTimeOffset.UtcNow"] = "GetUtcNow()",
        ["DateTimeOffset.Now"] = "GetUtcNow().ToLocalTime()",
        ["DateTime.UtcNow"] = "GetUtcNow().UtcDateTime",
        ["DateTime.Now"] = "GetUtcNow().LocalDateTime",
        ["DateTime.Today"] = "GetUtcNow().LocalDateTime.Date",
        ["TimeProvider.GetUtcNow"] = "GetUtcNow()",
        ["TimeProvider.GetLocalNow"] = null,
        ["TimeProvider.GetTimestamp"] = null,
        ["TimeProvider.GetElapsedTime"] = null,
        ["Stopwatch.GetTimestamp"] = null,
        ["Stopwatch.GetElapsedTime"] = null,
        ["Stopwatch.Elapsed"] = null,
        ["Stopwatch.ElapsedMilliseconds"] = null,
        ["Stopwatch.ElapsedTicks"] = null,
        ["Environment.TickCount"] = null,
        ["Environment.TickCount64"] = null,
        ["Guid.NewGuid"] = "NewGuid()",
        ["Guid.CreateVersion7"] = null,
        ["Path.GetRandomFileName"] = null,
        ["Random.Shared"] = null,
        ["RandomNumberGenerator.GetBytes"] = null,
        ["RandomNumberGenerator.GetHexString"] = null,
        ["RandomNumberGenerator.GetInt32"] = null,
        ["RandomNumberGenerator.GetString"] = null,
    };

    public IOperation Operation => operation;

    public string? Replacement => replacement;

    public static ChangingValue? From(IOperation operation, SourceCode source)
    {
        if (IsRandomWithoutSeed(operation)) return new ChangingValue(operation, null);

        if (operation is IInvocationOperation { TargetMethod: { Name: "Seal" } method } && method.ContainingType.Is("AgentNet.Sealer"))
            return new ChangingValue(operation, null);

        // A static generator has gone on since the last run, also if it has a seed.
        if (operation is IFieldReferenceOperation { Field: var field } && field.Type.Is("System.Random"))
            return field.IsStatic || IsRandomWithoutSeed(source.FindInitializer(field)) ? new ChangingValue(operation, null) : null;

        var member = (operation as IInvocationOperation)?.TargetMethod ?? (operation as IMemberReferenceOperation)?.Member;
        return member is not null && Members.TryGetValue(operation.Describe(), out var replacement) && member.IsOfDotNet()
            ? new ChangingValue(operation, replacement)
            : null;
    }

    private static bool IsRandomWithoutSeed(IOperation? operation) =>
        operation?.Unwrap() is IObjectCreationOperation { Arguments.Length: 0 } creation && creation.Type.Is("System.Random");
}
