using System.Security.Cryptography;
using AgentNet.Security;
using AgentNet.Storage;
using ClusterTests.Clients;
using ClusterTests.Nodes;
using Npgsql;
using Support;
using static ClusterTests.Nodes.Instances;
using static ClusterTests.Stories.StoreChecks;

namespace ClusterTests.Stories;

/// <summary>Networks whose nodes find each other through the store, all on this machine.</summary>
internal static class DiscoveryStory
{
    private const int DatabaseRestarts = 3;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>A node without any setting is replaced by one that cannot join it. That one must wait, also while the database restarts.</summary>
    public static async Task ReplaceSingleNodeAsync(Stage stage)
    {
        var database = await stage.Postgres!.CreateDatabaseAsync("single");
        using var instances = new Instances(Path.Combine(stage.Cluster.Folder, "single"), database);
        var old = instances.Start();
        await UntilOneNetworkAsync(old);
        var next = instances.Start(Discovery);
        await UntilAsync(database, "the new node looks for others", "SELECT COUNT(*) = 1 FROM agentnet.node_certificates");

        for (var restart = 0; restart < DatabaseRestarts; restart++)
        {
            // The old node is the slower one to take its lock again.
            old.Freeze();
            stage.Postgres.Kill();
            await stage.Postgres.StartAsync();
            await Task.Delay(TimeSpan.FromSeconds(1));
            old.Thaw();
            await Task.Delay(TimeSpan.FromSeconds(6));
            await UntilOneNetworkAsync(old);
        }

        var (refusal, _) = await Client.TrySubmitAsync(next, TestTask.Echo(stage.NextId(), "early"));
        stage.Expect(refusal == "node-waiting", $"the new node has answered a submission with '{refusal}' while the old one ran");

        await StopAsync(stage, old);
        stage.Time("the new node took over after", await UntilOneNetworkAsync(next), promisedSeconds: 5);
    }

    /// <summary>A running network drops its seeds, then its certificate files, and then gets its first key for content.</summary>
    public static async Task LeaveSeedsAsync(Stage stage)
    {
        var folder = Path.Combine(stage.Cluster.Folder, "seeds");
        using var instances = new Instances(folder, await stage.Postgres!.CreateDatabaseAsync("seeds"));
        var (files, port) = (CreateCertificate(folder), Ports.Take());
        string[] key = ["--AgentNet:Seal:Keys", Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))];

        var node = instances.Start([.. files, "--AgentNet:Port", $"{port}", "--AgentNet:Seeds", $"127.0.0.1:{port}"]);
        await UntilOneNetworkAsync(node);
        foreach (var settings in (string[][])[files, [], [.. key, "--AgentNet:Seal:AdmitNodesWithoutKeys", "true"], key])
        {
            var next = instances.Start([.. Discovery, .. settings]);
            await UntilOneNetworkAsync(node, next);
            await StopAsync(stage, node);
            node = next;
        }

        await UntilOneNetworkAsync(node);
    }

    /// <summary>The only node stops or dies while another one joins it. The new one must continue the network.</summary>
    public static async Task LoseLastNodeAsync(Stage stage)
    {
        var database = await stage.Postgres!.CreateDatabaseAsync("last_node");
        using var instances = new Instances(Path.Combine(stage.Cluster.Folder, "last-node"), database);
        foreach (var isKilled in (bool[])[false, true])
        {
            // This node never completes the admission of another one.
            var old = instances.Start([.. Discovery, "--akka:cluster:leader-actions-interval", "1h"]);
            await UntilOneNetworkAsync(old);
            var next = instances.Start(Discovery);
            await UntilAsync(database, "the new node is joining", "SELECT COUNT(*) = 2 FROM agentnet.nodes WHERE is_removed = 0");
            stage.Expect((await TestCluster.GetMembersAsync(old)).Count(member => member.Status == "joining") == 1, "the new node has joined too early");

            if (isKilled) old.Kill();
            else old.Stop();
            stage.Tell($"{(isKilled ? "killed" : "stopped")} and replaced in {(await UntilOneNetworkAsync(next)).TotalSeconds:0} s");
            await StopAsync(stage, next);
        }
    }

    /// <summary>A developer's machine, and a node on a copy of the database, have all settings of the network. Neither may join it.</summary>
    public static async Task KeepOutsidersOutAsync(Stage stage)
    {
        var (folder, database) = (Path.Combine(stage.Cluster.Folder, "outsiders"), await stage.Postgres!.CreateDatabaseAsync("original"));
        using var instances = new Instances(folder, database);

        // With certificates of one authority, the copy would be accepted if it tried.
        string[] settings = [.. Discovery, .. CreateCertificate(folder)];
        var original = instances.Start(settings);
        await UntilOneNetworkAsync(original);

        await ExpectErrorAsync(stage, instances.Start([.. settings, "--environment", "Development"]), "store-deployed");
        await ExpectErrorAsync(stage, instances.Start(), "store-in-use");

        var copy = await stage.Postgres.CreateDatabaseAsync("snapshot");
        var server = $"-h 127.0.0.1 -p {stage.Postgres.Port} -U postgres";
        using (var copying = Programs.Start(Path.Combine(folder, "copy.log"), "sh", "-c", $"pg_dump {server} original | psql -q {server} snapshot"))
            await copying.WaitForExitAsync();
        await ExpectAsync(stage, copy, "SELECT COUNT(*) FROM agentnet.nodes", 1);
        await UntilOneNetworkAsync(instances.Start([.. settings, "--AgentNet:Database", copy]));
        await UntilOneNetworkAsync(original);

        var (backup, restored) = (Path.Combine(folder, "store.backup"), await stage.Postgres.CreateDatabaseAsync("restored"));
        StoreBackup.Create(Open(database), backup);
        StoreBackup.Restore(backup, Open(restored));
        await ExpectAsync(stage, restored, "SELECT (SELECT COUNT(*) FROM agentnet.nodes) + (SELECT COUNT(*) FROM agentnet.node_certificates)", 0);
        await ExpectAsync(stage, restored, "SELECT COUNT(*) FROM agentnet.settings WHERE name = 'deployed'", 0);
    }

    private static string[] CreateCertificate(string folder) =>
        ["--AgentNet:Certificate", new CertificateFolder(Path.Combine(folder, "certificates")).Issue(["127.0.0.1"], TimeSpan.FromDays(1))];

    private static async Task ExpectErrorAsync(Stage stage, NodeProcess node, string code)
    {
        await TestCluster.UntilAsync($"{node.Name} has ended", Limit, () => Task.FromResult(!node.IsRunning));
        stage.Expect(File.ReadAllText(node.Log).Contains(code), $"{node.Name} has not ended with {code}");
    }

    private static Task StopAsync(Stage stage, NodeProcess node)
    {
        node.Stop();
        return stage.ExpectEndAsync(node, exitCode: 0);
    }

    // One connection for all queries, since the story must act within moments.
    private static async Task UntilAsync(string database, string what, string condition)
    {
        await using var source = NpgsqlDataSource.Create(database);
        await using var query = source.CreateCommand(condition);
        await TestCluster.UntilAsync(what, Limit, async () => (bool)(await query.ExecuteScalarAsync())!);
    }
}
