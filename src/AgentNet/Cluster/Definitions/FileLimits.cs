namespace AgentNet.Definitions;

/// <summary>The files that messages to an agent may contain.</summary>
/// <param name="Types">Media types, such as "image/png" or "text/*".</param>
/// <param name="MaxSize">The maximum size of each file, in bytes.</param>
internal sealed record FileLimits(IReadOnlyList<string> Types, long MaxSize);
