using AgentNet.Common;
using AgentNet.Common.Settings;
using AgentNet.Messages;
using AgentNet.Workflows.Files;
using YamlDotNet.Core;

namespace AgentNet.Workflows;

/// <summary>
/// A workflow in YAML or JSON. Each of its stages runs one task, or one for every item of a list; docs/durable/workflows.md shows the format.
/// Errors in a file or its inputs throw an <see cref="AgentNetException"/> that names their position.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkflowFile
{
    private const int MaxLength = 1_000_000;

    internal WorkflowFile()
    {
    }

    public string Name { get; internal init; } = "";

    public string Description { get; internal init; } = "";

    public IReadOnlyList<WorkflowInput> Inputs { get; internal init; } = [];

    /// <summary>The capabilities that its stages need.</summary>
    public IEnumerable<string> Capabilities => Stages.Where(stage => stage.Wait is null).Select(stage => stage.Task.Capability).Distinct();

    internal IReadOnlyList<Stage> Stages { get; init; } = [];

    /// <summary>The stage whose result is the result of the run.</summary>
    internal string Output { get; init; } = "";

    internal int? Priority { get; init; }

    /// <summary>Everything that affects a run: the file without layout, comments and descriptions.</summary>
    internal JsonNode Content { get; init; } = new JsonObject();

    public static WorkflowFile Parse(string text, string fileName)
    {
        if (text.Length > MaxLength)
            throw new AgentNetException("invalid-workflow", $"{fileName} has more than {MaxLength} characters. Move large data to a file that a stage reads.");

        // Decoding puts this character in place of bytes that are not valid UTF-8.
        if (text.IndexOf('\uFFFD') is >= 0 and var unknown)
            throw new AgentNetException("invalid-workflow", $"{fileName}:{SettingPlace.PositionIn(text, unknown)}: the file is not UTF-8. Save it in that encoding.");

        var errors = new WorkflowErrors(fileName);
        try
        {
            var workflow = new WorkflowReader(errors).Read(YamlText.Parse(text));
            if (workflow is not null && !errors.Any) return workflow;
        }
        catch (YamlException malformed)
        {
            errors.Add(malformed.Start, $"not valid YAML: {malformed.Message}");
        }

        throw errors.ToException();
    }

    /// <summary>Returns every input with its value or default. A value of any type may be given as text, as people type it.</summary>
    public JsonObject Fit(IReadOnlyDictionary<string, JsonNode?> given)
    {
        var names = Inputs.Select(input => input.Name).ToList();
        if (given.Keys.Except(names).FirstOrDefault() is { } unknown)
            throw new AgentNetException("invalid-input", $"The workflow '{Name}' has no input '{unknown}'{NearestName.Suggest(unknown, names)}");

        var values = new JsonObject();
        foreach (var input in Inputs)
        {
            var isGiven = given.TryGetValue(input.Name, out var value);
            var description = input.Description == "" ? "" : $", {input.Description}";
            if (!isGiven && input.IsRequired)
                throw new AgentNetException("invalid-input", $"The workflow '{Name}' needs the input '{input.Name}'{description}.");

            try
            {
                values[input.Name] = input.Fit(isGiven ? value : input.Default);
            }
            catch (FormatException misfit)
            {
                throw new AgentNetException("invalid-input", $"The input '{input.Name}' {misfit.Message}.", misfit);
            }
        }

        return values;
    }

    /// <summary>Creates the task that runs the workflow once it is submitted.</summary>
    public TaskRequest ToTask(string runId, JsonObject inputs)
    {
        var task = new TaskRequest
        {
            Id = runId,
            Capability = RunWorkflow.Capability,
            Name = Name,
            Input = Payload.FromObject(new RunWorkflow(Content, inputs)),

            // The run must last as long as its tasks, and survive every failure that they survive.
            Timeout = (long)TimeSpan.FromDays(30).TotalMilliseconds,
            MaxRetries = 1000,
            MaxRetryDelay = 10_000,
        };
        if (Priority is { } priority) task.Priority = priority;
        return task;
    }
}
