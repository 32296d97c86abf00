namespace AgentNet.Workers.HostedWorkers;

/// <summary>The last command that an operator has given a hosted worker. It is stored in shared state.</summary>
/// <param name="Id">Distinguishes one restart from the next.</param>
/// <param name="Force">Whether the programs end at once, instead of finishing their tasks.</param>
internal sealed record WorkerCommand(string Id, string Verb, bool Force = false)
{
    public const string Restart = "restart";
    public const string Pause = "pause";
    public const string Resume = "resume";

    public static WorkerCommand None { get; } = new("", Resume);
}
