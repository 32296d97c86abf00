namespace AgentNet;

/// <summary>What an agent with a language model remembers.</summary>
public enum MemoryScope
{
    /// <summary>Only the messages of the current conversation.</summary>
    Conversation,

    /// <summary>Also notes, which the model writes and reads in all conversations and tasks of the same person.</summary>
    Person,
}
