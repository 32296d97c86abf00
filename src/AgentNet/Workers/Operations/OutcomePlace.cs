namespace AgentNet.Workers.Operations;

/// <summary>Where an outcome stands in the history, so that a worker with parallel branches can give its code the same order in each run.</summary>
/// <param name="Position">1 for the first outcome. The positions have no gaps, and do not change during an attempt.</param>
/// <param name="Previous">The number of the operation or race whose outcome comes right before it.</param>
/// <param name="IsFollowed">Whether it is a failure after which an earlier attempt has begun more work.</param>
internal sealed record OutcomePlace(int Position, int? Previous, bool IsFollowed);
