using AgentNet.Common;
using AgentNet.Messages;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace AgentNet.Workflows.Files;

/// <summary>Builds a workflow from the YAML nodes of its file. Errors are collected with their position, and reading continues.</summary>
internal sealed class WorkflowReader(WorkflowErrors errors)
{
    private const int MaxStages = 1000;

    private static readonly string[] WorkflowKeys = ["name", "description", "inputs", "stages", "output", "priority"];
    private static readonly string[] InputKeys = ["type", "description", "default"];
    private static readonly string[] RetryKeys = ["times", "base", "cap"];
    private static readonly string[] StageKeys =
        ["id", "name", "capability", "input", "after", "map", "on-dependency-failure", "timeout", "retry", "priority", "agent", "tags", "wait", "wait-for"];
    private static readonly string[] WaitKeys = ["id", "name", "after", "on-dependency-failure", "wait"];
    private static readonly string[] SignalKeys = ["id", "name", "after", "on-dependency-failure", "wait-for", "timeout", "otherwise"];

    private readonly Dictionary<string, Mark> _stages = [];
    private IReadOnlyList<WorkflowInput> _inputs = [];

    public WorkflowFile? Read(YamlNode root)
    {
        if (root is not YamlMappingNode mapping)
        {
            errors.Add(root.Start, $"a workflow is a mapping with {string.Join(", ", WorkflowKeys)}, not {MappingReader.KindOf(root)}");
            return null;
        }

        var reader = new MappingReader(mapping, "a workflow", WorkflowKeys, errors);
        _inputs = ReadInputs(reader);
        var stages = ReadStages(reader);
        var output = reader.Text("output");
        if (output is not null) CheckStage(output, reader.PlaceOf("output"));
        return new WorkflowFile
        {
            Name = reader.RequiredName("name"),
            Description = reader.Text("description") ?? "",
            Inputs = _inputs,
            Stages = stages,
            Output = output ?? stages.LastOrDefault()?.Id ?? "",
            Priority = reader.Integer("priority", 0, 10),
            Content = ReadContent(mapping),
        };
    }

    private static JsonNode ReadContent(YamlMappingNode workflow)
    {
        var content = (JsonObject)YamlText.ToJson(workflow)!;
        content.Remove("description");
        foreach (var (_, input) in content["inputs"] as JsonObject ?? []) (input as JsonObject)?.Remove("description");
        return content;
    }

    private List<WorkflowInput> ReadInputs(MappingReader workflow)
    {
        var node = workflow.Find("inputs");
        if (node is YamlMappingNode inputs) return [.. inputs.Select(input => ReadInput(input.Key, input.Value))];
        if (node is not null) errors.Add(node.Start, $"'inputs' is a mapping of names to types, not {MappingReader.KindOf(node)}");
        return [];
    }

    private WorkflowInput ReadInput(YamlNode key, YamlNode value)
    {
        var name = YamlText.KeyOf(key);
        MappingReader.CheckName(name, key.Start, errors);

        // "folder: folder" is short for "folder: { type: folder }".
        var reader = new MappingReader(value as YamlMappingNode ?? new YamlMappingNode("type", value), "an input", InputKeys, errors);
        if (reader.Find("type") is null) errors.Add(key.Start, $"the input '{name}' needs a 'type', such as text or folder");

        var defaultValue = reader.Find("default");
        var input = new WorkflowInput(
            name,
            reader.Choice<InputType>("type"),
            reader.Text("description") ?? "",
            IsRequired: !reader.Has("default"),
            defaultValue is null ? null : YamlText.ToJson(defaultValue));
        try
        {
            if (defaultValue is not null) input.Fit(input.Default);
        }
        catch (FormatException misfit)
        {
            errors.Add(defaultValue!.Start, $"the default of '{name}' {misfit.Message}");
        }

        return input;
    }

    private List<Stage> ReadStages(MappingReader workflow)
    {
        if (workflow.Find("stages") is not YamlSequenceNode { Children: { Count: > 0 and <= MaxStages } items })
        {
            errors.Add(workflow.PlaceOf("stages"), $"a workflow needs 'stages', a list of 1 to {MaxStages} stages");
            return [];
        }

        var readers = new List<MappingReader>();
        foreach (var item in items)
        {
            if (item is YamlMappingNode stage) readers.Add(Open(stage));
            else errors.Add(item.Start, $"a stage is a mapping with {string.Join(", ", StageKeys)}, not {MappingReader.KindOf(item)}");
        }

        // Collect all ids first, since a stage may refer to a later one.
        foreach (var stage in readers)
        {
            var id = stage.RequiredName("id");
            if (id != "" && !_stages.TryAdd(id, stage.PlaceOf("id"))) errors.Add(stage.PlaceOf("id"), $"the stage id '{id}' is given twice");
        }

        var stages = readers.ConvertAll(ReadStage);
        if (!errors.Any && Stage.FindCycle(stages) is { } cycle)
            errors.Add(_stages[cycle[0]], $"stages wait for each other: {string.Join(" -> ", cycle)}");
        return stages;
    }

    private MappingReader Open(YamlMappingNode stage) =>
        stage.Children.ContainsKey("wait-for") ? new MappingReader(stage, "a stage that waits for a signal", SignalKeys, errors)
        : stage.Children.ContainsKey("wait") ? new MappingReader(stage, "a stage that waits", WaitKeys, errors)
        : new MappingReader(stage, "a stage", StageKeys, errors);

    private Stage ReadStage(MappingReader stage)
    {
        if (stage.Has("wait") || stage.Has("wait-for")) return ReadWait(stage);

        var id = stage.Text("id") ?? "";
        var task = new TaskRequest
        {
            Capability = stage.RequiredText("capability"),
            Name = stage.Text("name") ?? id,
            Labels = { $"stage={id}" },
            Agent = stage.Text("agent") ?? "",
            Tags = { stage.Texts("tags").Select(tag => tag.Text) },
            Timeout = stage.Duration("timeout"),
        };
        if (stage.Integer("priority", 0, 10) is { } priority) task.Priority = priority;
        ReadRetry(stage, task);

        var map = stage.Text("map")?.Trim();
        if (map is not null && !Template.IsReference(map))
            errors.Add(stage.PlaceOf("map"), $"'map' must be one reference to a list, such as ${{stages.list.result.files}}, not '{map}'");

        List<Template.Reference> references = [.. ReadReferences(stage, "map", hasItems: false), .. ReadReferences(stage, "input", hasItems: map is not null)];
        return new Stage(
            id,
            task,
            stage.Find("input") is { } input ? YamlText.ToJson(input)! : new JsonObject(),
            map,
            stage.Choice<DependencyPolicy>("on-dependency-failure"),
            references,
            ReadDependencies(stage, references));
    }

    private Stage ReadWait(MappingReader stage)
    {
        var (id, isSignal) = (stage.Text("id") ?? "", stage.Has("wait-for"));
        var timeKey = isSignal ? "timeout" : "wait";
        var (signal, time) = (isSignal ? stage.RequiredText("wait-for") : null, isSignal ? stage.Text(timeKey) : stage.RequiredText(timeKey));
        List<Template.Reference> references =
            [.. ReadReferences(stage, "wait-for", hasItems: false), .. ReadReferences(stage, timeKey, hasItems: false), .. ReadReferences(stage, "otherwise", hasItems: false)];
        if (time is not (null or "") && !Template.HasReference(time) && StageWait.FindEnd(time, DateTimeOffset.UnixEpoch) is null)
            errors.Add(stage.PlaceOf(timeKey), $"'{timeKey}' must be {StageWait.Example}, not '{time}'");
        if (signal is not (null or "") && !signal.Contains('/'))
            errors.Add(stage.PlaceOf("wait-for"), $"'wait-for' must be the name and key of a signal, such as payment/17, not '{signal}'");

        var task = new TaskRequest { Name = stage.Text("name") ?? id };
        var otherwise = stage.Find("otherwise") is { } value ? YamlText.ToJson(value) : null;
        return new Stage(id, task, new JsonObject(), Map: null, stage.Choice<DependencyPolicy>("on-dependency-failure"), references, ReadDependencies(stage, references))
        {
            Wait = new StageWait(signal, time, otherwise, stage.Has("otherwise")),
        };
    }

    /// <summary>Returns the stages that a stage names in 'after' or refers to.</summary>
    private string[] ReadDependencies(MappingReader stage, IEnumerable<Template.Reference> references)
    {
        var after = stage.Texts("after");
        foreach (var (other, place) in after) CheckStage(other, place);
        return [.. after.Select(other => other.Text).Concat(references.Select(reference => reference.Stage).OfType<string>()).Distinct()];
    }

    private void ReadRetry(MappingReader stage, TaskRequest task)
    {
        int? times;
        if (stage.Find("retry") is YamlMappingNode mapping)
        {
            var retry = new MappingReader(mapping, "'retry'", RetryKeys, errors);
            times = retry.Integer("times", 0, 1000);
            (task.RetryDelay, task.MaxRetryDelay) = (retry.Duration("base"), retry.Duration("cap"));
        }
        else
        {
            // "retry: 3" is short for "retry: { times: 3 }".
            times = stage.Integer("retry", 0, 1000);
        }

        if (times is not null) task.MaxRetries = times.Value;
    }

    private List<Template.Reference> ReadReferences(MappingReader stage, string key, bool hasItems)
    {
        var found = new List<Template.Reference>();
        foreach (var text in stage.Find(key)?.AllNodes.OfType<YamlScalarNode>() ?? [])
        {
            try
            {
                foreach (var reference in Template.ReferencesOf(text.Value!))
                {
                    Check(reference, text.Start, hasItems);
                    found.Add(reference);
                }
            }
            catch (FormatException malformed)
            {
                errors.Add(text.Start, malformed.Message);
            }
        }

        return found;
    }

    private void Check(Template.Reference reference, Mark place, bool hasItems)
    {
        switch (reference.Steps)
        {
            case ["item" or "index", ..] when !hasItems:
                errors.Add(place, $"{reference} exists only in the input of a stage with 'map'");
                break;
            case ["inputs", var name, ..] when _inputs.All(input => input.Name != name):
                errors.Add(place, $"{reference}: there is no input '{name}'{NearestName.Suggest(name, [.. _inputs.Select(input => input.Name)])}");
                break;
            case ["stages", var id, "result" or "failures" or "count", ..]:
                CheckStage(id, place);
                break;
            case ["stages", ..]:
                errors.Add(place, $"{reference}: write ${{stages.ID.result}}, .failures or .count");
                break;
        }
    }

    private void CheckStage(string id, Mark place)
    {
        if (!_stages.ContainsKey(id)) errors.Add(place, $"there is no stage '{id}'{NearestName.Suggest(id, _stages.Keys)}");
    }
}
