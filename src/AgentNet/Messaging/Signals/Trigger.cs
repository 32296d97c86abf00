using AgentNet.Common;
using AgentNet.Common.Settings;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Tasks;
using AgentNet.Tasks.Waits;
using AgentNet.Workflows;
using AgentNet.Workflows.Files;

namespace AgentNet.Messaging.Signals;

/// <summary>Creates a task for each signal of a name.</summary>
internal sealed class Trigger
{
    // The id of a task contains the name of its trigger.
    private const int MaxNameLength = 40;

    private readonly string _name;
    private readonly TriggerOptions _options;
    private readonly WorkflowFile? _workflow;

    /// <exception cref="AgentNetException">A setting is wrong.</exception>
    public Trigger(string name, TriggerOptions options)
    {
        (_name, _options) = (name, options);
        var setting = $"AgentNet:Triggers:{name}";
        if (!Names.IsValid(name) || name.Length > MaxNameLength)
            throw Wrong($"'{setting}' has a name that cannot be used. Use up to {MaxNameLength} letters, digits, '.', '_' and '-'.");
        if (!Names.IsValid(options.Signal)) throw Wrong($"'{setting}:Signal' cannot be '{options.Signal}'. Set it to the name of a signal, such as payment.");
        if (options.Capability is null == options.Workflow is null) throw Wrong($"'{setting}' needs either a Capability or a Workflow.");

        _workflow = options.Workflow is { } workflow ? ReadyWorkflows.Find(workflow) ?? ReadWorkflow(workflow, setting) : null;
        foreach (var (field, value) in options.Input)
        {
            try
            {
                _ = Template.ReferencesOf(value).ToList();
            }
            catch (FormatException wrong)
            {
                throw Wrong($"'{setting}:Input:{field}' cannot be '{value}': {NearestName.EndSentence(wrong.Message)}");
            }
        }
    }

    public string Signal => _options.Signal;

    public string TaskIdOf(string signalId) => TaskIds.OfCall(signalId, _name, 1);

    /// <summary>Returns the task for a signal. The same signal gives the same task.</summary>
    /// <exception cref="AgentNetException">The signal lacks something that the input needs.</exception>
    public async Task<TaskRequest> CreateTaskAsync(string id, string key, byte[] content, Func<string, Task<string>> findSchemaAsync)
    {
        var fields = await SettingsInput.FitAsync(
            _options.Input, () => _options.Capability is { } capability ? findSchemaAsync(capability) : Task.FromResult(""));
        var (taskId, input) = (TaskIdOf(id), FillInput(fields, id, key, content));

        // The sender has written the content, so nothing in it refers to results of other tasks.
        var task = _workflow?.ToTask(taskId, _workflow.Fit((input as JsonObject)?.ToDictionary() ?? []))
            ?? new TaskRequest { Id = taskId, Capability = _options.Capability, Input = Payload.FromObject(input), UsesResults = false };
        task.Labels.Add([$"trigger={_name}", $"signal={SignalRules.TopicOf(Signal, key)}"]);
        return task;
    }

    private JsonNode? FillInput(JsonObject fields, string id, string key, byte[] content)
    {
        var body = JsonNode.Parse(content);
        if (fields.Count == 0) return body;

        try
        {
            return Template.Fill(fields, new Dictionary<string, JsonNode?> { ["inputs"] = new JsonObject { ["id"] = id, ["name"] = Signal, ["key"] = key, ["content"] = body } });
        }
        catch (FormatException missing)
        {
            throw new AgentNetException("template-unresolved", $"The trigger '{_name}' cannot use the signal: {missing.Message}.", missing);
        }
    }

    private static WorkflowFile ReadWorkflow(string path, string setting)
    {
        try
        {
            return WorkflowFile.Parse(File.ReadAllText(path), path);
        }
        catch (Exception missing) when (missing is IOException or UnauthorizedAccessException)
        {
            throw Wrong($"'{setting}:Workflow' is neither one of {string.Join(", ", ReadyWorkflows.Names)} nor a file that can be read: {missing.Message}");
        }
    }

    private static AgentNetException Wrong(string message) => new("invalid-setting", message);
}
