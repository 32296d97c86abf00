using System.Text.Json.Serialization;

namespace AgentNet;

/// <summary>
/// Refers to the result of another task within the input of a task: new ResultOf("task-a"), or new ResultOf("task-a/title")
/// for a part of it. The other task runs first. In JSON it is {"$from":"task-a"}.
/// </summary>
public sealed record ResultOf([property: JsonPropertyName(ResultOf.Member)] string Source)
{
    internal const string Member = "$from";
}
