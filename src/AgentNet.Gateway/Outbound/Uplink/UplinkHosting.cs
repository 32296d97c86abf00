namespace AgentNet.Gateway.Outbound.Uplink;

/// <summary>Lets a node do tasks for another network, if its settings name one.</summary>
internal static class UplinkHosting
{
    public static void AddUplinkAgent(this AgentNetBuilder net, AgentNetOptions node)
    {
        if (node.Uplink is not null) net.AddAgent<UplinkAgent>(UplinkHost.AgentOf(node));
    }

    public static void AddUplink(this IServiceCollection services, AgentNetOptions node)
    {
        if (node.Uplink is { } uplink)
            services.AddSingleton(_ => new UplinkClient(uplink)).AddSingleton<UplinkHost>().AddHostedService(all => all.GetRequiredService<UplinkHost>());
    }
}
