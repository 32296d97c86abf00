using System.Diagnostics;
using System.Net;
using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>Decides whether a node forms a network, joins one on this machine or waits for the store, before its actor system starts.</summary>
internal sealed class NetworkFinder(AgentNetOptions options, Database database, StoreLock storeLock, NodeWait wait)
{
    // A node uses the store for some seconds before it starts to listen, and after it has stopped.
    private static readonly TimeSpan TimeToStartOrStop = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(200);

    private string InUse =>
        $"Another instance uses {(database.IsPostgres ? $"the schema '{database.Schema.Name}' of the database" : Path.GetDirectoryName(database.Path))}.";

    /// <summary>Locks the store for a new network, joins the network that uses it, or begins to wait.</summary>
    /// <param name="accept">Gets the invitation of the node in <see cref="AgentNetOptions.Join"/>.</param>
    /// <returns>Null unless the node joins a network.</returns>
    public NetworkInvitation? Find(Func<NetworkInvitation> accept)
    {
        for (var clock = Stopwatch.StartNew(); !storeLock.TryTake(formsNetwork: true); Thread.Sleep(LookAgainAfter))
        {
            if (database.IsLocal && LocalNode.FindOn(options.DataFolder) is [var node, ..]) return Join(node, accept);

            var missingApi = database.IsLocal ? LocalNode.ExplainMissingApi(options.DataFolder) : null;
            if (database.IsLocal && clock.Elapsed <= TimeToStartOrStop && (missingApi is null || !wait.IsAllowed)) continue;

            if (wait.IsAllowed)
                wait.Begin($"{InUse} {ExplainWait(lacksApi: missingApi is not null)}");
            else if (missingApi is not null)
                throw new AgentNetException("store-in-use", $"This node cannot join the cluster that uses its store. {missingApi}");
            else
                storeLock.Take(formsNetwork: true);
            break;
        }

        return null;
    }

    private string ExplainWait(bool lacksApi) => database.IsPostgres ? "To run both side by side, set AgentNet:Discovery=store."
        : lacksApi ? $"It does not serve the API, through which this instance could join it. {LocalNode.MapApiAdvice}"
        : "It does not serve the API.";

    private static string Explain(AgentNetException refused, LocalNode node) => refused switch
    {
        { Code: "service-mismatch" } => refused.Message,
        { InnerException: HttpRequestException { StatusCode: HttpStatusCode.Unauthorized } } => "To join it, set AgentNet:JoinKey to one of its API keys.",
        _ => $"It does not answer at {node.Url}, and may run in another container.",
    };

    private NetworkInvitation? Join(LocalNode node, Func<NetworkInvitation> accept)
    {
        options.Join = node.Url;
        try
        {
            return accept();
        }
        catch (AgentNetException refused) when (refused.Code is "join-failed" or "service-mismatch")
        {
            // The advice for a wrong AgentNet:Join does not fit an address that this node has found itself.
            var reason = $"{InUse} {Explain(refused, node)}";
            if (!wait.IsAllowed) throw new AgentNetException(refused.Code, reason, refused);

            options.Join = null;
            wait.Begin(reason);
            return null;
        }
    }
}
