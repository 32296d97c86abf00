using AgentNet.Common;

namespace AgentNet.Scores;

/// <summary>How good the answer of a task was.</summary>
/// <param name="Value">From 0 for the worst to 1 for the best.</param>
public sealed record TaskScore(string Name, double Value, ScoreSource Source)
{
    /// <summary>The name of the thumbs up or down of a person.</summary>
    internal const string Vote = "vote";

    internal static string CheckName(string name) =>
        !Names.IsValid(name) ? throw Invalid($"'{name}' is not the name of a score. Use 1 to 100 letters, digits, '.', '_' and '-'.")
        : name == Vote ? throw Invalid($"The name '{Vote}' is for the votes of users. Choose another one.")
        : name;

    /// <summary>Refuses a wrong score of code or of a model.</summary>
    internal TaskScore Check()
    {
        CheckName(Name);
        if (Value is not (>= 0 and <= 1)) throw Invalid($"The score '{Name}' is {Value}. Use a value from 0 to 1.");
        return Source is ScoreSource.Code or ScoreSource.Model ? this : throw Invalid("The source must be code or model. For a user, send a vote.");
    }

    private static AgentNetException Invalid(string message) => new("invalid-request", message);
}
