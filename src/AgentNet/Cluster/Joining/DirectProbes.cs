using System.Net;

namespace AgentNet.Joining;

/// <summary>
/// Lets the probes of Akka.Management bypass the proxy of the process, and changes no other request. The library has no setting for that, and .NET
/// reads no ranges of addresses from NO_PROXY.
/// </summary>
internal sealed class DirectProbes(IWebProxy proxy) : IWebProxy
{
    public ICredentials? Credentials
    {
        get => proxy.Credentials;
        set => proxy.Credentials = value;
    }

    public static void Install()
    {
        if (HttpClient.DefaultProxy is not DirectProbes) HttpClient.DefaultProxy = new DirectProbes(HttpClient.DefaultProxy);
    }

    public Uri? GetProxy(Uri destination) => IsProbe(destination) ? null : proxy.GetProxy(destination);

    public bool IsBypassed(Uri host) => IsProbe(host) || proxy.IsBypassed(host);

    private static bool IsProbe(Uri address) => address.AbsolutePath.EndsWith("/bootstrap/seed-nodes", StringComparison.Ordinal);
}
