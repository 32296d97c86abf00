using System.Net.Sockets;
using Docker.DotNet;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>Explains why a container engine does not do what it should.</summary>
internal static class EngineProblem
{
    /// <param name="address">The address of the engine, if it is known.</param>
    public static AgentNetException Explain(Exception failure, Uri? address) => failure switch
    {
        DockerApiException refusal => new("container-failed", $"The container engine refuses this container: {MessageOf(refusal)}", refusal),
        _ when IsDenied(failure) => new("container-failed", $"This node may not use the container engine at {address}. Add its user to the group of that file, which is often 'docker'", failure),
        OperationCanceledException => new("container-failed", $"The container engine at {address} is too slow, or hangs. See whether `docker info` answers on this machine", failure),
        SocketException or HttpRequestException or IOException =>
            new("container-failed", $"No container engine answers at {address}. Install Docker and start it, or set AgentNet:ContainerEngine", failure),
        _ => new("container-failed", $"The container engine cannot be used: {failure.Message}", failure),
    };

    /// <summary>Returns the text of a refusal, without the JSON around it.</summary>
    public static string MessageOf(DockerApiException refusal)
    {
        var body = refusal.ResponseBody ?? "";
        try
        {
            return $"{JsonNode.Parse(body)?["message"] ?? body}".Trim();
        }
        catch (JsonException)
        {
            return body.Trim();
        }
    }

    private static bool IsDenied(Exception failure) => failure.GetBaseException() is SocketException { SocketErrorCode: SocketError.AccessDenied } or UnauthorizedAccessException;
}
