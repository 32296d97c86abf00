namespace AgentNet.Storage;

/// <summary>Keeps a developer's machine that has the connection string out of a network that is deployed with AgentNet:Discovery=store.</summary>
internal sealed class DeploymentStore(Database database, NodeStore nodes, AgentNetOptions options, IHostEnvironment environment)
{
    public const string Setting = "deployed";

    /// <exception cref="AgentNetException">The store is that of a deployed network, and this node is not one of its instances.</exception>
    public void Open()
    {
        if (!database.IsPostgres) return;

        if (options.IsForDevelopment || environment.IsDevelopment()) RefuseDevelopment();
        else if (options.UsesStoreDiscovery) database.Write([StoredSettings.Save(Setting, "")]);
        else if (options is { Join: null, Discovery: null, Seeds: [], WaitForStore: not true }) RefuseWaiting();
    }

    // The program may have all the settings of an instance, and would join.
    private void RefuseDevelopment()
    {
        if (database.Read(db => db.FindSetting(Setting)) is null) return;

        throw new AgentNetException(
            "store-deployed",
            $"The store in the schema '{database.Schema.Name}' belongs to a deployed cluster, which nodes for development must not join. "
            + "Choose another AgentNet:Database or AgentNet:DatabaseSchema, or give the command the --url of a node. "
            + "To add a node on purpose, run your program in another environment than Development, or run `agentnet node`.");
    }

    // A node that waits would take the store when all instances restart, and lock them out.
    private void RefuseWaiting()
    {
        if (!nodes.HasDiscoveredNodes()) return;

        throw new AgentNetException(
            "store-in-use",
            $"A cluster with AgentNet:Discovery=store uses the schema '{database.Schema.Name}' of the database. Set that to join it, "
            + "AgentNet:WaitForStore=true to replace it when it stops, or choose another AgentNet:DatabaseSchema.");
    }
}
