namespace AgentNet.People;

/// <summary>What has happened to a question. It is asked, and then ends in one of three ways.</summary>
public enum QuestionEventKind
{
    Asked,
    Answered,
    Expired,

    /// <summary>The answer is no longer needed, for example since the asking task was cancelled.</summary>
    Withdrawn,
}
