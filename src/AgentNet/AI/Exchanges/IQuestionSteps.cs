namespace AgentNet.AI.Exchanges;

/// <summary>Looks up questions in the history of a task, which belongs to a higher layer.</summary>
internal interface IQuestionSteps
{
    /// <summary>Returns, by the id of each question, the names of the steps in which the task has asked it or has begun the sub-task that asks it.</summary>
    Task<ILookup<string, string>> FindAsync(string storedTaskId, IEnumerable<string> questionIds, CancellationToken cancellationToken);
}
