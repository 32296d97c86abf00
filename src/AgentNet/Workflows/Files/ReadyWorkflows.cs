using AgentNet.Common;

namespace AgentNet.Workflows;

/// <summary>The workflows that AgentNet includes, from the YAML files in src/samples.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ReadyWorkflows
{
    private const string Extension = ".yaml";

    public static IReadOnlyList<string> Names { get; } =
    [
        .. from name in typeof(ReadyWorkflows).Assembly.GetManifestResourceNames()
           where name.EndsWith(Extension)
           orderby name
           select Path.GetFileNameWithoutExtension(name),
    ];

    /// <summary>Returns null if no workflow has this name.</summary>
    public static WorkflowFile? Find(string name)
    {
        using var file = typeof(ReadyWorkflows).Assembly.GetManifestResourceStream(name + Extension);
        if (file is null) return null;

        using var reader = new StreamReader(file);
        return WorkflowFile.Parse(reader.ReadToEnd(), name + Extension);
    }
}
