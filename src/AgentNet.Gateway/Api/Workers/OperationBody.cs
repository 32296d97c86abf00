using System.Security.Claims;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Tasks;
using AgentNet.Tasks.Waits;
using AgentNet.Workers.Operations;

namespace AgentNet.Gateway.Api.Workers;

/// <summary>An operation that the code of a worker has reached. It has exactly one of Step, Call, Signal, Delay and First.</summary>
/// <param name="Step">The name of a step, which the worker runs itself.</param>
/// <param name="Call">A sub-task, without an id.</param>
/// <param name="Signal">A signal to wait for, such as payment/17.</param>
/// <param name="Delay">A time to wait, such as 90s or 3d.</param>
/// <param name="First">The name of a race, which ends with the first of the contenders in Of.</param>
/// <param name="Of">The calls and waits of a race.</param>
/// <param name="Key">Identifies a call instead of its input, tells apart steps with the same name, or names a delay.</param>
/// <param name="For">The longest wait for a signal, such as 3d. The result is null after that.</param>
/// <param name="Count">1 for the first of several equal operations in a run of the code, 2 for the second, and so on.</param>
/// <param name="Missing">After the state compare: the numbers of the earlier calls that this run has not repeated.</param>
/// <param name="Result">The result of a step that has just run.</param>
/// <param name="Failure">The failure of a step that has just run.</param>
/// <param name="Wait">Whether the answer waits for the outcome, for up to 10 s.</param>
/// <param name="Retries">The retries of a step.</param>
/// <param name="Try">With the failure of a step that has retries: the number of the try, as it came with the state run.</param>
internal sealed record OperationBody(
    string? Step = null, TaskBody? Call = null, string? Signal = null, string? Delay = null, string? First = null, IReadOnlyList<ContenderBody>? Of = null,
    string? Key = null, string? For = null, int Count = 1, IReadOnlyList<int>? Missing = null, RawJson? Result = null, OperationFailure? Failure = null,
    bool Wait = false, RetriesBody? Retries = null, int? Try = null)
{
    public WorkerOperation ToOperation(ClaimsPrincipal client)
    {
        if (new object?[] { Step, Call, Signal, Delay, First }.Count(kind => kind is not null) != 1)
            throw Invalid("An operation has exactly one of 'step', 'call', 'signal', 'delay' and 'first'. For example: {\"step\":\"charge\"}");
        if (Step is null && (Result is not null || Failure is not null)) throw Invalid("Only a step has a 'result' or 'failure'. Leave it out.");
        if (Result is not null && Failure is not null) throw Invalid("A step has either a 'result' or a 'failure'. Leave one out.");
        if (Step is null && (Retries is not null || Try is not null)) throw Invalid("Only a step has 'retries' or a 'try'. Leave it out.");
        if (Key is not null && (Signal is not null || First is not null)) throw Invalid("Only a step, a call or a delay has a 'key'. Leave it out.");
        if (For is not null && Signal is null) throw Invalid("Only a wait for a signal has 'for'. Leave it out.");
        if (Of is not null && First is null) throw Invalid("Only a race has 'of'. Give it a name in 'first'.");

        var operation = Step is not null ? ToStep(Step)
            : Call is not null ? ToCall(Call.ToRequest(id: ""), client)
            : Signal is not null ? new WorkerOperation(OperationKind.Signal, ReadTopic(Signal)) { Time = ReadTime("for", For) }
            : Delay is not null ? new WorkerOperation(OperationKind.Delay, Key ?? "") { Time = ReadTime("delay", Delay) }
            : new WorkerOperation(OperationKind.Race, First!) { Contenders = [.. (Of ?? []).Select(contender => ToContender(contender, client))] };
        return operation with { Count = Count };
    }

    private WorkerOperation ToStep(string name) => new(OperationKind.Step, name)
    {
        Key = Key, Result = Result?.Utf8.ToArray(), Failure = Failure?.ToProblem(), Retries = Retries is null ? null : ToOptions(Retries), Try = Try,
    };

    private static StepOptions ToOptions(RetriesBody retries)
    {
        if (retries.Max < 0) throw Invalid($"The step has {retries.Max} retries. Use 0 for a single try.");

        var defaults = new StepOptions();
        return new StepOptions
        {
            MaxRetries = retries.Max ?? defaults.MaxRetries,
            RetryDelay = retries.Delay is null ? defaults.RetryDelay : ReadTime("delay", retries.Delay),
            MaxRetryDelay = retries.MaxDelay is null ? defaults.MaxRetryDelay : ReadTime("maxDelay", retries.MaxDelay),
        };
    }

    private WorkerOperation ToCall(TaskRequest call, ClaimsPrincipal client)
    {
        call.May = Submission.LimitOf(client);
        return new WorkerOperation(OperationKind.Call, call.Capability) { Call = call, Key = Key, Missing = Missing };
    }

    private static WorkerOperation ToContender(ContenderBody? contender, ClaimsPrincipal client) =>
        contender is not null && new object?[] { contender.Call, contender.Signal, contender.Delay }.Count(kind => kind is not null) == 1
            ? new OperationBody(Call: contender.Call, Signal: contender.Signal, Delay: contender.Delay).ToOperation(client)
            : throw Invalid("Each contender of a race has exactly one of 'call', 'signal' and 'delay'.");

    private static string ReadTopic(string signal) => signal.Split('/', 2) is [var name, var key]
        ? SignalRules.TopicOf(name, key)
        : throw Invalid($"'{signal}' is not a signal. Write its name and key, such as payment/17.");

    private static TimeSpan ReadTime(string field, string? text) => text is null ? SignalRules.LongestWait
        : Duration.TryParse(text, out var time) && time >= TimeSpan.Zero ? time
        : throw Invalid($"'{field}' is '{text}'. {Duration.Advice}");

    private static AgentNetException Invalid(string message) => new("invalid-request", message);
}

/// <summary>The retries of a step. They take the place of the task's retries, so the last failure is permanent.</summary>
/// <param name="Max">The number of tries after the first one has failed, 3 by default.</param>
/// <param name="Delay">The delay before the first retry, 1s by default. It doubles with each retry.</param>
/// <param name="MaxDelay">The longest delay, 1m by default.</param>
internal sealed record RetriesBody(int? Max = null, string? Delay = null, string? MaxDelay = null);

/// <summary>A contender of a race: a sub-task, a signal such as payment/17, or a delay such as 3d.</summary>
internal sealed record ContenderBody(TaskBody? Call = null, string? Signal = null, string? Delay = null);

/// <summary>Why a step or call has failed. It is permanent if another attempt of the task would not help.</summary>
internal sealed record OperationFailure(string Message, string? Code = null, bool Permanent = false)
{
    public Problem ToProblem() => new(WorkerReport.CheckText(Code ?? "agent-error"), WorkerReport.CheckText(Message)) { Permanent = Permanent };
}
