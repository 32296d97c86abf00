using System.Text.Json;
using AgentNet.Tenants;
using AgentNet.Testing.Crashes;
using Google.Protobuf;

namespace AgentNet.Testing;

/// <summary>Replays the histories of real tasks against the present code.</summary>
public sealed partial class TestNetwork
{
    /// <summary>
    /// Wakes each exported task in a network of its own, at the time when it fell asleep. It passes if it falls asleep again or completes, without a
    /// warning. Calls and steps that the code has gained since then really run.
    /// </summary>
    /// <param name="configure">Adds agents and services, as in AddAgentNet.</param>
    /// <param name="path">A file of `agentnet task ID --export`, or a folder with such *.json files.</param>
    /// <returns>The number of files.</returns>
    /// <exception cref="TestNetworkException">Lists each task that would be held, fail or repeat work, or there is no file.</exception>
    public static async Task<int> ReplayAsync(Action<AgentNetBuilder> configure, string path, TestNetworkOptions? options = null)
    {
        var files = Directory.Exists(path) ? Directory.GetFiles(path, "*.json", SearchOption.AllDirectories) : File.Exists(path) ? [path] : [];
        if (files.Length == 0)
            throw new TestNetworkException($"There is no history at {Path.GetFullPath(path)}. Save the output of `agentnet task ID --export` as a .json file.");

        var failures = new List<string>();
        foreach (var file in files.Order(StringComparer.Ordinal))
        {
            var (history, entries) = await ReadHistoryAsync(file);
            await using var network = await StartAsync(configure, (options ?? new TestNetworkOptions()) with { StartTime = history.At, Output = null });
            if (await network.FindReplayProblemsAsync(history, entries) is { Count: > 0 } problems)
                failures.AddRange(["", $"{file}:", .. problems, network.Timeline]);
        }

        if (failures.Count == 0) return files.Length;
        throw new TestNetworkException(string.Join(Environment.NewLine, ["Tasks would not go on with this code.", .. failures]));
    }

    private static async Task<(HistoryFile File, HistoryRow Entries)> ReadHistoryAsync(string file)
    {
        try
        {
            // As text, since a redirection in Windows PowerShell writes UTF-16.
            var history = JsonSerializer.Deserialize<HistoryFile>(await File.ReadAllTextAsync(file), HistoryFile.Options)
                ?? throw new JsonException("It is null.");
            if (history.Format > HistoryFile.NewestFormat) throw new JsonException($"Its format {history.Format} needs a newer version of AgentNet.Testing.");
            return (history, history.ReadEntries());
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidProtocolBufferException or InvalidJsonException)
        {
            throw new TestNetworkException($"{file} is not a history from `agentnet task ID --export`: {wrong.Message}", wrong);
        }
    }

    private async Task<List<string>> FindReplayProblemsAsync(HistoryFile history, HistoryRow entries)
    {
        // A replay checks an update, also if this process has exported the task.
        var build = Services.GetRequiredService<TaskHistories>().Build;
        foreach (var entry in entries.Entries.Where(entry => entry.Begun?.Build == build)) entry.Begun.Build = ~build;

        var values = history.Values.Select(value => new NamedValue(value.Key, JsonSerializer.SerializeToUtf8Bytes(value.Value), MustBeNew: false)).ToList();
        await Services.GetRequiredService<HistoryStore>().AppendAsync(history.TaskId, number: 0, entries, values, CancellationToken.None);
        _node.Import(history.TaskId);
        var trace = _node.Trace = new RunTrace(crashAt: null, ignoresHolds: false);

        using var tenant = Tenant.UseTrusted(TenantId.TenantOf(history.TaskId));
        TaskInfo task;
        try
        {
            var submitted = await SubmitAsync<object>(history.Capability, history.Input, request =>
            {
                request.Id = history.TaskId;
                request.Agent = history.Conversation;
                request.Person = history.Person ?? "";
                request.Labels.Add(history.Labels);
                request.UsesResults = false;
                request.MaxRetries = 0;
            });
            task = await submitted.GetAsync();
        }
        catch (AgentNetException refused)
        {
            return [$"{refused.Code}: {refused.Message}"];
        }

        var problems = trace.FindMistakes().Where(mistake => mistake.Kind != "history-long").Select(mistake => mistake.ToString()).Distinct().ToList();
        if (problems.Count == 0 && (task.IsHeld || task.State > TaskState.Completed)) problems.Add($"{task.Problem?.Code}: {task.Problem?.Message}");
        return problems;
    }
}
