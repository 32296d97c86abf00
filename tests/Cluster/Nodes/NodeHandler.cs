using System.Net.Sockets;

namespace ClusterTests.Nodes;

/// <summary>Sends requests to a node that may die at any moment. If it does so just after it has accepted the connection, .NET throws another exception.</summary>
internal sealed class NodeHandler() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false, ConnectTimeout = TimeSpan.FromSeconds(1) })
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (SocketException closed)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, closed.Message, closed);
        }
    }
}
