namespace AgentNet.ReadyAgents.Models;

/// <summary>An agent that needs no code: an entry of the configuration section "Agents", whose key is the agent's name.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ModelAgentOptions : AIAgentOptions
{
    public const string Section = "Agents";

    /// <summary>Whether the program has this agent. If not, it needs no model either.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>The instructions that come before every conversation: who the agent is, and how it should answer.</summary>
    public string Instructions { get; set; } = "";

    /// <summary>The name of an entry of the section "Models", or the key of an IChatClient that the program has added.</summary>
    public string Model { get; set; } = ModelOptions.Default;
}
