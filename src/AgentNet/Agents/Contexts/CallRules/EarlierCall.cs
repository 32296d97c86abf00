namespace AgentNet;

/// <summary>A call that has passed the rules, or waits for its approval. It may still be running, or have failed.</summary>
public sealed record EarlierCall(string Tool, CallArguments Arguments);
