using System.Net;
using ClusterTests.Nodes;
using Support;

namespace ClusterTests.Stories;

/// <summary>
/// A proxy carries the port of a node and its connections to the database, and is away for 2 s. The node must stay a member. A node without a proxy that is
/// killed must still be removed at once.
/// </summary>
internal static class SidecarStory
{
    public static async Task RunAsync(Stage stage)
    {
        var database = await stage.Postgres!.CreateDatabaseAsync("sidecar");
        var port = Ports.Take();
        using var inbound = new Forwarder(IPAddress.Loopback, port);
        using var outbound = new Forwarder(IPAddress.Loopback, stage.Postgres.Port);
        using var instances = new Instances(Path.Combine(stage.Cluster.Folder, "sidecar"), database);
        var plain = instances.Start(Instances.Discovery);
        var meshed = instances.Start(
        [
            .. Instances.Discovery, "--AgentNet:Database", $"{database};Port={outbound.Port}",
            "--AgentNet:Port", $"{port}", "--akka:remote:dot-netty:tcp:public-port", $"{inbound.Port}",
        ]);
        await Instances.UntilOneNetworkAsync(plain, meshed);

        for (var restart = 0; restart < 2; restart++)
        {
            outbound.Stop();
            inbound.Stop();
            await Task.Delay(TimeSpan.FromSeconds(2));
            outbound.Start();
            inbound.Start();

            // A removed node has ended by then.
            await Task.Delay(TimeSpan.FromSeconds(5));
            await Instances.UntilOneNetworkAsync(plain, meshed);
        }

        plain.Kill();
        stage.Time("a killed node was replaced after", await Instances.UntilOneNetworkAsync(meshed), promisedSeconds: 3);
    }
}
