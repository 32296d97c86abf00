namespace AgentNet;

/// <summary>What an agent with a language model remembers.</summary>
public enum MemoryScope
{
    /// <summary>Only the messages of the current conversation.</summary>
    Conversation,

    /// <summary>The model keeps notes about the person, and reads them in all of that person's conversations and tasks.</summary>
    Person,
}
