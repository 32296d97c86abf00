namespace AgentNet.Workflows;

/// <summary>The type of a workflow's input. The content of a file or folder is part of a run's identity; of a path, only the name is, since the workflow may write there.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum InputType
{
    Text,
    Integer,
    Number,
    Boolean,
    List,
    Object,
    File,
    Folder,
    Path,
}
