namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>
/// What the transcript of a team shows of a keyed member's call that a person has edited. It travels as the raw representation of the result, whose
/// text begins with a note for the other members' models.
/// </summary>
/// <param name="Arguments">The arguments with which the call has run.</param>
internal sealed record EditedResult(JsonElement Arguments, object? Result);
