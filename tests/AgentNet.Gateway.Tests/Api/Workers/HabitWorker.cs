using System.Text.Json.Nodes;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>One task of habits.py or habits.mjs, with a worker of its own. The task, its capability and the worker have the same name.</summary>
internal sealed class HabitWorker(WorkerNode node, string language) : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<ModuleProcess> _processes = [];

    public string Id { get; } = $"habit{Guid.NewGuid():n}"[..16];

    public ModuleProcess Process => _processes[^1];

    public string[] Effects => File.Exists(_folder[Id]) ? File.ReadAllLines(_folder[Id]) : [];

    public void Start(params string[] arguments) => StartAt(node.Url, arguments);

    public void StartAt(string url, params string[] arguments) => _processes.Add(new ModuleProcess(language, "habits", url, _folder.Path, [Id, .. arguments]));

    /// <summary>Submits a case of the script, and starts the worker unless it runs.</summary>
    public async Task BeginAsync(string name, int? maxRetries = null)
    {
        if (_processes.Count == 0) Start();
        await Wait.UntilAsync(() => node.SendAsync("/v1/tasks", new { id = Id, capability = Id, input = name, maxRetries }), task => task["id"] is not null);
    }

    /// <summary>Lets the step end that waits for the test.</summary>
    public void Release() => File.WriteAllText(_folder[$"{Id}.go"], "");

    /// <summary>Waits until the task sleeps, and wakes it.</summary>
    public async Task WakeAsync()
    {
        await node.UntilAsleepAsync(Id);
        await node.SendAsync($"/v1/signals/go/{Id}", "null");
    }

    /// <summary>Returns the result of the task, or its problem if it fails or is held.</summary>
    public async Task<string> WaitAsync(string suffix = "")
    {
        var (task, _) = await Wait.UntilAsync(
            async () => (Task: await node.SendAsync($"/v1/tasks/{Id}{suffix}"), Process.Output),
            seen => $"{seen.Task["state"]}" is "completed" or "failed" || (bool?)seen.Task["isHeld"] == true);
        return $"{task["result"] ?? $"{task["problem"]?["code"]}: {task["problem"]?["message"]}"}";
    }

    public Task<JsonNode> GetAsync() => node.SendAsync($"/v1/tasks/{Id}");

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _folder.Dispose();
    }
}
