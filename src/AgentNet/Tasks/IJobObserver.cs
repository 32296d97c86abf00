namespace AgentNet.Tasks;

/// <summary>Learns of background work that may submit tasks. AgentNet.Testing registers one, and waits for that work. On a real node there is none.</summary>
internal interface IJobObserver
{
    void BeginJob();

    void EndJob();
}
