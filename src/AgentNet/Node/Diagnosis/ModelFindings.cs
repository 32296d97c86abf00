using AgentNet.Diagnosis;
using AgentNet.Messages;

namespace AgentNet.Node.Diagnosis;

/// <summary>Reports a language model that has failed a task lately, until the model answers again.</summary>
internal static class ModelFindings
{
    private static readonly TimeSpan TimeToShow = TimeSpan.FromMinutes(10);

    public static IEnumerable<Finding> Find(NetworkHealth network)
    {
        var since = (network.At - TimeToShow).ToUnixTimeMilliseconds();
        var failed = network.Failures.Where(task => task.Problem?.Code is "model-failed" or "model-refused").ToList();

        // A parent repeats the problem of its sub-task, which has made the request.
        return failed.Where(task => task.EndedAt > since && !HasAnsweredSince(task, network.Statistics))
            .Where(task => !failed.Exists(other => other.Request.ParentId != "" && other.Request.ParentId == task.Request.Id))
            .Take(1)
            .Select(task => new Finding(
                "model-failing", "models", FindingLevel.Warning, task.Request.Capability, $"A language model failed in {task.Request.Capability}",
                task.Problem.Message, $"agentnet explain {task.Problem.Code}"));
    }

    private static bool HasAnsweredSince(TaskInfo failed, Statistics? statistics)
    {
        var request = failed.Steps.LastOrDefault(step => step.Usage is not null) ?? new TaskStep();
        return statistics is not null
            && request.AnswerKeys(failed.Request.Capability).Any(key => statistics.AnsweredAt.TryGetValue(key, out var at) && at > failed.EndedAt);
    }
}
