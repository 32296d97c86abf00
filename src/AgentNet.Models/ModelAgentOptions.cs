namespace AgentNet.ReadyAgents.Models;

/// <summary>An agent that needs no code: an entry of the configuration section "Agents", whose key is the agent's name.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ModelAgentOptions : AIAgentOptions
{
    public const string Section = "Agents";

    /// <summary>Whether the program has this agent. If not, it needs no model either.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>The instructions at the start of every thread: who the agent is, and how it should answer.</summary>
    public string Instructions { get; set; } = "";

    /// <summary>The name of an entry of the section "Models", or the key of an IChatClient that the program has added.</summary>
    public string Model { get; set; } = ModelOptions.Default;

    /// <summary>The tools whose calls wait for an approval. A name may end with *, as in "crm.*".</summary>
    public string[] Ask { get; set; } = [];

    /// <summary>The tools whose calls wait for an approval once the work has read something untrusted. A name may end with *.</summary>
    public string[] AskAfterUntrusted { get; set; } = [];

    /// <summary>The tools whose calls are refused. A name may end with *.</summary>
    public string[] Refuse { get; set; } = [];

    /// <summary>Who approves the calls of Ask: "person", or a role such as "role:staff". If it is empty, only clients with keys can.</summary>
    public string Approver { get; set; } = "";

    /// <summary>Whether Ask and Refuse only write to the audit log what they would do.</summary>
    public bool ReportOnly { get; set; }
}
