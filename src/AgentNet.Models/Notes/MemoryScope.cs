namespace AgentNet;

/// <summary>What an agent with a language model remembers.</summary>
public enum MemoryScope
{
    /// <summary>Only the messages of the current thread.</summary>
    Conversation,

    /// <summary>The model keeps notes about the user, and reads them in all of that user's threads and tasks.</summary>
    Person,
}
