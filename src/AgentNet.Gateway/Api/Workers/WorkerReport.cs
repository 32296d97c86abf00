using AgentNet.Workers;
using AgentNet.Workers.Operations;

namespace AgentNet.Gateway.Api.Workers;

/// <summary>Handles the reports of workers on their tasks, which come as HTTP requests or over a WebSocket.</summary>
internal static class WorkerReport
{
    public const string Complete = "complete";
    public const string Fail = "fail";
    public const string Decline = "decline";
    public const string Sleep = "sleep";
    public const string Progress = "progress";
    public const string Renew = "renew";
    public const string Warn = "warn";

    public const int MaxTextLength = 10_000;

    private static readonly TimeSpan LongestSleep = TimeSpan.FromDays(100 * 365);

    public static Task SendAsync(
        string verb, WorkToken work, RawJson? body, WorkerClient workers, WorkerOperations operations, CancellationToken cancellationToken) => verb switch
    {
        Complete => workers.CompleteAsync(work, body?.Utf8 ?? "null"u8.ToArray(), cancellationToken),
        Fail => FailAsync(work, Read<FailureBody>(body), workers, operations, cancellationToken),
        Decline => DeclineAsync(work, Read<DeclineBody>(body).Reason, workers, cancellationToken),
        Sleep => SleepAsync(work, Read<SleepBody>(body), workers, operations, cancellationToken),
        Progress => ReportAsync(work, Read<ReportBody>(body), workers, cancellationToken),
        Renew => workers.RenewAsync(work, cancellationToken),
        Warn => operations.ReportAsync(workers, work, Read<WarningBody>(body).ToMistake(), cancellationToken),
        _ => throw new AgentNetException(
            "invalid-request", $"A worker cannot '{verb}' a task. Use {Complete}, {Fail}, {Decline}, {Sleep}, {Progress}, {Renew} or {Warn}."),
    };

    private static async Task FailAsync(
        WorkToken work, FailureBody failure, WorkerClient workers, WorkerOperations operations, CancellationToken cancellationToken)
    {
        var problem = new Problem(CheckText(failure.Code ?? "agent-error"), CheckText(failure.Message));
        await operations.FailAsync(workers, work, problem, failure.Permanent, failure.Operations ?? [], cancellationToken);
    }

    private static Task DeclineAsync(WorkToken work, string? reason, WorkerClient workers, CancellationToken cancellationToken) => string.IsNullOrWhiteSpace(reason)
        ? throw new AgentNetException("invalid-request", "The reason is missing. Say why the worker declines: {\"reason\":\"...\"}")
        : workers.DeclineAsync(work, CheckText(reason), cancellationToken);

    private static Task SleepAsync(WorkToken work, SleepBody sleep, WorkerClient workers, WorkerOperations operations, CancellationToken cancellationToken)
    {
        if (sleep.Operations is { } awaited)
        {
            return sleep with { Operations = null } == new SleepBody()
                ? operations.SleepAsync(workers, work, awaited, cancellationToken)
                : throw new AgentNetException("invalid-request", "With 'operations', these say when the task wakes. Leave out the other fields.");
        }

        if (sleep is { For: null, Until: null, Signals: null })
            throw new AgentNetException("invalid-request", "Say for how long the task sleeps, or what wakes it: {\"for\":\"3d\"}, {\"until\":\"2026-12-24T07:00Z\"} or {\"signals\":[\"payment/17\"]}");
        if (sleep is { For: not null, Until: not null })
            throw new AgentNetException("invalid-request", "The task cannot sleep both 'for' a time and 'until' a time. Leave one out.");

        var until = sleep.Until;
        if (sleep.For is not null)
        {
            if (!Duration.TryParse(sleep.For, out var time) || time < TimeSpan.Zero) throw new AgentNetException("invalid-request", $"'for' is '{sleep.For}'. {Duration.Advice}");
            until = workers.Clock.GetUtcNow() + (time < LongestSleep ? time : LongestSleep);
        }

        return workers.SleepAsync(
            work,
            new WorkerSleep(until) { Memory = sleep.Memory?.Utf8, Signals = sleep.Signals ?? [], NeedsAllSignals = sleep.All, Reason = sleep.Reason is null ? null : CheckText(sleep.Reason) },
            cancellationToken);
    }

    private static Task ReportAsync(WorkToken work, ReportBody report, WorkerClient workers, CancellationToken cancellationToken)
    {
        if (report.Part is null != report.PartNumber is null || report.PartNumber < 0)
            throw new AgentNetException("invalid-request", "A part of the result needs a partNumber, and a partNumber needs a part. The first part has the number 0.");

        var progress = report.Fraction is null && report.Message is null ? null
            : new Progress { Fraction = Math.Clamp(report.Fraction ?? 0, 0, 1), Message = CheckText(report.Message) };
        return workers.ReportAsync(work, progress, report.Part?.Utf8, report.PartNumber ?? 0, cancellationToken);
    }

    private static T Read<T>(RawJson? body) => GatewayJson.Read<T>(body?.Utf8 ?? "{}"u8.ToArray());

    public static string CheckText(string? text) => text is not { Length: > MaxTextLength }
        ? text ?? ""
        : throw new AgentNetException("payload-too-large", $"The text has {text.Length} characters, but at most {MaxTextLength} are accepted.");
}

/// <summary>The reason why a worker could not do a task. The task is retried, unless the failure is permanent.</summary>
/// <param name="Message">What has happened.</param>
/// <param name="Code">A stable code that programs can check.</param>
/// <param name="Permanent">Whether a retry would not help.</param>
/// <param name="Operations">The numbers of the failed steps and calls that have caused it. The next attempt tries them again.</param>
internal sealed record FailureBody(string Message, string? Code = null, bool Permanent = false, IReadOnlyList<int>? Operations = null);

/// <summary>The reason why a worker declines a task. The task goes to another agent at no cost in retries.</summary>
internal sealed record DeclineBody(string Reason);

/// <summary>How long a task sleeps, and what its worker gets back with it.</summary>
/// <param name="For">A time such as 90s, 2h or 3d.</param>
/// <param name="Until">A time of day in ISO 8601, instead of For.</param>
/// <param name="Memory">What the worker wants to remember: any JSON. If left out, it remembers the same as before.</param>
/// <param name="Signals">Signals that wake the task earlier, such as payment/17.</param>
/// <param name="All">Whether the task waits for all of these signals, and not only for the first.</param>
/// <param name="Reason">Why the worker cannot continue now.</param>
/// <param name="Operations">The numbers of open operations, instead of all other fields. The task wakes when one of them can end.</param>
internal sealed record SleepBody(
    string? For = null, DateTimeOffset? Until = null, RawJson? Memory = null, IReadOnlyList<string>? Signals = null, bool All = false, string? Reason = null,
    IReadOnlyList<int>? Operations = null);

/// <summary>A mistake that a worker has seen in the code of its task.</summary>
/// <param name="Code">One of uses-ambiguous, work-unawaited, work-abandoned and result-unreadable.</param>
/// <param name="Kind">The kind of the operation, such as step or call.</param>
/// <param name="Name">Its name, or its capability.</param>
/// <param name="Detail">For result-unreadable: the kind of value that JSON cannot keep.</param>
internal sealed record WarningBody(string Code, string Kind, string Name, string? Detail = null)
{
    public WorkerMistake ToMistake() => new(Code, Kind, Name, Detail);
}

/// <summary>The progress of a task from 0 to 1, and the next part of its result, numbered from 0.</summary>
internal sealed record ReportBody(double? Fraction = null, string? Message = null, RawJson? Part = null, int? PartNumber = null);
