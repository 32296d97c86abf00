namespace AgentNet.Registry;

[EditorBrowsable(EditorBrowsableState.Never)]
public enum AgentChangeKind
{
    Added,
    Updated,
    Removed,
}
