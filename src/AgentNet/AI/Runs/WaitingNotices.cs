using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Runs;

/// <summary>An application's own list keeps the notice that a run waits. Once that run has ended, the model must read its outcome instead.</summary>
internal sealed class WaitingNotices(CallerRunServices services)
{
    private const string RunProperty = "agentnet.run";

    /// <summary>The untrusted sources of the outcomes that were added.</summary>
    public HashSet<string> Untrusted { get; } = [];

    public static TextContent Create(string text, string taskId)
    {
        var notice = RunUpdates.Notice("waiting", text);
        notice.AdditionalProperties![RunProperty] = taskId;
        return notice;
    }

    /// <summary>Leaves the messages of the caller unchanged.</summary>
    public async Task<List<ChatMessage>> ReplaceAsync(IReadOnlyList<ChatMessage> messages, CancellationToken stop)
    {
        List<ChatMessage> replaced = [];
        foreach (var (index, message) in messages.Index())
        {
            replaced.Add(message);
            var notice = message.Contents.FirstOrDefault(content => content.AdditionalProperties?.ContainsKey(RunProperty) == true);
            if (notice is null) continue;
            if (await ReadOutcomeAsync($"{notice.AdditionalProperties![RunProperty]}", messages.Skip(index + 1), stop) is not { } outcome) continue;

            replaced[^1] = message.Clone();
            replaced[^1].Contents = [.. message.Contents.Select(content => content == notice ? new TextContent(outcome) : content)];
        }

        return replaced;
    }

    /// <summary>Returns null while the run is open.</summary>
    /// <param name="later">The messages after the notice. They have the answer already if the caller has attached to the run.</param>
    private async Task<string?> ReadOutcomeAsync(string taskId, IEnumerable<ChatMessage> later, CancellationToken stop)
    {
        if (!RunSubmitter.IsIdOfRun(taskId) || await services.Submitter.FindOwnAsync(taskId, stop) is not { } run)
            return "[This request has ended meanwhile. Its outcome is no longer stored.]";

        var task = await services.Submitter.FollowRetriesAsync(run, stop);
        if (task.EndedAt == 0) return null;
        if (task.State != TaskState.Completed) return "[This request has ended without an answer. Some of its calls may have run.]";

        Untrusted.UnionWith(task.Untrusted?.Names ?? []);
        var answer = (await services.ReadEntriesAsync(task, stop)).SelectMany(entry => entry.Messages)
            .LastOrDefault(message => message.Role == ChatRole.Assistant && message.Text != "");
        var isKnown = later.Any(message => message.Role == ChatRole.Assistant && message.Text == answer?.Text);
        return isKnown ? "[This request has waited.]" : $"[This request has waited, and has ended meanwhile.] {answer?.Text}";
    }
}
