using ClusterTests.Nodes;
using Support;

namespace ClusterTests.Clients;

/// <summary>Runs the sample ActorSelection, which uses no assembly of AgentNet and knows only the address of a node.</summary>
internal static class Visitor
{
    /// <summary>Returns the agent's answer through this node, or "" if there is none in time.</summary>
    public static async Task<string> AskAsync(NodeProcess node, string agent, string? certificate)
    {
        var address = (await TestCluster.GetMembersAsync(node)).Single(member => member.Name == node.Name).Address;

        // Run the sample from the folder in which it was built.
        var here = new DirectoryInfo(AppContext.BaseDirectory);
        var program = Path.Combine(here.Parent!.Parent!.FullName, "ActorSelection", here.Name, "ActorSelection.dll");
        var settings = certificate is null
            ? ""
            : $"akka.remote.dot-netty.tcp {{ enable-ssl = true, ssl {{ certificate.path = \"{certificate}\", suppress-validation = true }} }}";
        return (await ProcessResult.RunAsync("dotnet", program, $"{address}/user/agents/{agent}", settings)).Output.Trim();
    }
}
