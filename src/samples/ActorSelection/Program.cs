using System.Net;
using System.Net.Sockets;
using Akka.Actor;

// `agentnet cluster` lists the addresses of the nodes. Each of them forwards to the agent, wherever it runs:
// dotnet run -- akka.tcp://agentnet@127.0.0.1:4053/user/agents/greeter
//
// Nodes with certificates require one from the same authority. Name its folder in a second argument, and leave out
// suppress-validation if this machine trusts that authority:
// 'akka.remote.dot-netty.tcp { enable-ssl = true, ssl { certificate.path = certificates/visitor, suppress-validation = true } }'
var path = ActorPath.Parse(args.FirstOrDefault() ?? "akka.tcp://agentnet@127.0.0.1:4053/user/agents/greeter");

// A node drops messages for any address but its own. A name such as the headless Service agentnet-nodes stands for the addresses of all.
var nodes = await Dns.GetHostAddressesAsync(path.Address.Host!, AddressFamily.InterNetwork);

// The node answers over a connection of its own, so this program announces the address from which it reaches the node.
using var route = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
route.Connect(nodes[0], path.Address.Port!.Value);
using var system = ActorSystem.Create("visitor", $$"""
    akka { loglevel = ERROR, actor.provider = remote }
    akka.remote.dot-netty.tcp { hostname = {{((IPEndPoint)route.LocalEndPoint!).Address}}, port = 0, maximum-frame-size = 4MiB }
    {{args.ElementAtOrDefault(1)}}
    """);

// A greeting can be repeated at the next node; give other requests an "id". A node that has a name as its AgentNet:Host answers only to that.
var request = """{ "type": "greet", "content": { "name": "Ada" } }""";
foreach (var host in nodes.Select(node => $"{node}").Union([path.Address.Host!]))
{
    try
    {
        var agent = system.ActorSelection(new RootActorPath(path.Address.WithHost(host)) / path.Elements);
        Console.WriteLine(await agent.Ask<string>(request, TimeSpan.FromSeconds(10)));
        return 0;
    }
    catch (AskTimeoutException)
    {
        Console.Error.WriteLine($"The node at {host} has not answered.");
    }
}

return 1;
