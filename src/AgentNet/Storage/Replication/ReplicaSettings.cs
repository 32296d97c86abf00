using AgentNet.Security;

namespace AgentNet.Storage.Replication;

/// <summary>The settings of one node's replica.</summary>
/// <param name="Folder">Contains agentnet.db, the SQLite file, and the replica's log in the subfolder "replica".</param>
/// <param name="Self">The HOST:PORT at which this node's replica listens.</param>
/// <param name="Members">The addresses of all three or five replicas, in the same order on all nodes.</param>
/// <param name="Certificate">Identifies this node to the others. Without it, connections are not encrypted.</param>
/// <param name="ListenPort">The port at which it listens, if the others reach it at another one; 0 if not.</param>
internal sealed record ReplicaSettings(string Folder, string Self, IReadOnlyList<string> Members, NodeCertificate? Certificate, int ListenPort = 0)
{
    /// <summary>The folder with the replica's log and identity.</summary>
    public string ReplicaFolder => Path.Combine(Folder, "replica");

    /// <summary>The number of replicas that must have a write before it is acknowledged.</summary>
    public int Majority => (Members.Count / 2) + 1;

    /// <summary>Reads the settings of a node. Each replica listens at the port after that of its node, so users need not name it.</summary>
    public static ReplicaSettings Read(AgentNetOptions options, NodeCertificate? certificate)
    {
        var seeds = options.Seeds.Distinct().ToList();
        if (seeds.Count is not (3 or 5))
        {
            throw new AgentNetException(
                "invalid-setting",
                $"With AgentNet:Database=replicated, AgentNet:Seeds must name the three or five nodes that store the data, and it names {seeds.Count}. `agentnet certificates create` prints all settings for the hosts that you give it.");
        }

        // The port differs if the others reach this node through a router.
        var address = $"{options.Host}:{options.Port}";
        var self = seeds.Contains(address) ? address : seeds.FindAll(seed => seed[..Math.Max(0, seed.LastIndexOf(':'))] == options.Host) is [var only] ? only : throw new AgentNetException(
            "invalid-setting", $"With AgentNet:Database=replicated, AgentNet:Seeds must name every node, and it lacks this one: {address}, from AgentNet:Host and AgentNet:Port.");
        return new(Path.GetFullPath(options.DataFolder), Next(self), seeds.ConvertAll(Next), certificate, PortOf(options));
    }

    public static int PortOf(AgentNetOptions options) => options.Port + 1;

    /// <summary>Returns the address of the replica of a node.</summary>
    public static string AddressOf(Address node) => Next($"{node.Host}:{node.Port}");

    private static string Next(string address)
    {
        var port = address.LastIndexOf(':') + 1;
        return int.TryParse(address[port..], out var number) && number is > 0 and < ushort.MaxValue
            ? $"{address[..port]}{number + 1}"
            : throw new AgentNetException("invalid-setting", $"'{address}' in AgentNet:Seeds has no port between 1 and 65534. Write it like 10.0.0.1:4053.");
    }
}
