namespace AgentNet;

/// <summary>How an agent with a language model takes part in the cluster and in threads.</summary>
public class AIAgentOptions
{
    /// <summary>What the agent does. Users and other agents read it when they look for one.</summary>
    public string Description { get; set; } = "";

    /// <summary>The capabilities of the cluster that the agent may use, such as "calculate".</summary>
    public string[] Tools { get; set; } = [];

    /// <summary>What happens when a message arrives while the agent still answers an earlier one: queue, replace or steer.</summary>
    public NewMessageBehavior OnNewMessage { get; set; }

    /// <summary>What the agent remembers. With person, its model keeps notes for all threads of the same user.</summary>
    public MemoryScope Memory { get; set; }

    /// <summary>The media types that its model can read, such as "image/*", or "none". The default is PNG, JPEG, GIF, WebP, PDF and text.</summary>
    public string[]? FileTypes { get; set; }

    /// <summary>The maximum size of each file in a message, in bytes.</summary>
    public int MaxFileSize { get; set; } = 5 << 20;

    /// <summary>Whether the files in messages are untrusted. A thread that gets one is then marked with the source "upload".</summary>
    public bool UntrustedFiles { get; set; }
}
