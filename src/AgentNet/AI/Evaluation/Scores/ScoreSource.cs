namespace AgentNet.Scores;

/// <summary>Who has given a score.</summary>
public enum ScoreSource
{
    Code = 0,
    Model = 1,
    Person = 2,
}
