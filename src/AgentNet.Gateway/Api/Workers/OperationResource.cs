using AgentNet.Workers.Operations;

namespace AgentNet.Gateway.Api.Workers;

/// <summary>What the history of a task knows of an operation of its worker.</summary>
/// <param name="State">After run, the worker runs the step. After compare, it sends the call again with Missing. After open, it asks again.</param>
/// <param name="Number">The number of the operation in the history. For a race that has ended, that of its winner.</param>
/// <param name="Result">The result of a step or call, or the signal that has arrived.</param>
/// <param name="Failure">Why the step or call has failed.</param>
/// <param name="TaskId">The sub-task of a call that has ended.</param>
/// <param name="Winner">The index of the contender that has decided a race, from 0.</param>
/// <param name="CanSleep">Whether an open operation waits only for a time, a signal or a person, so that the task can sleep.</param>
/// <param name="Earlier">With the state compare: the numbers of the calls of this capability that earlier attempts have made.</param>
/// <param name="Try">With the state run, for a step with retries: the number of the try. Send it back with a failure.</param>
/// <param name="Position">The position of the outcome among those of the task, from 1. Give parallel branches their outcomes in this order.</param>
/// <param name="Previous">The number of the operation whose outcome has the position before.</param>
/// <param name="Followed">Whether an earlier attempt has begun more work after this failure, so that it should not be tried again on a guess.</param>
internal sealed record OperationResource(
    OperationState State, int? Number, RawJson? Result, OperationFailure? Failure, string? TaskId, int? Winner, bool? CanSleep, IReadOnlyList<int>? Earlier,
    int? Try, int? Position, int? Previous, bool? Followed)
{
    public static OperationResource Of(OperationAnswer answer) => new(
        answer.State,
        answer.Number == 0 ? null : answer.Number,
        answer.Result is { } result ? new RawJson(result) : null,
        answer.Failure is { } failure ? new OperationFailure(failure.Message, failure.Code, failure.Permanent) : null,
        answer.TaskId,
        answer.Winner,
        answer.CanSleep ? true : null,
        answer.Earlier,
        answer.Try,
        answer.Place?.Position,
        answer.Place?.Previous,
        answer.Place is { IsFollowed: true } ? true : null);
}
