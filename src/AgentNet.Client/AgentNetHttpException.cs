using System.Net;

namespace AgentNet;

/// <summary>Thrown when a request is refused, a task fails, or no node answers. The code is stable, and the message says what to do next.</summary>
public sealed class AgentNetHttpException(string code, string message, HttpStatusCode? statusCode = null, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>The stable code, such as unknown-capability. `agentnet explain CODE` says more.</summary>
    public string Code { get; } = code;

    /// <summary>The HTTP status with which the node refused the request, if it did.</summary>
    public HttpStatusCode? StatusCode { get; } = statusCode;

    /// <summary>Whether the task has ended without a result. Otherwise only the request has failed, and a task that was already submitted continues.</summary>
    public bool HasTaskFailed { get; init; }

    /// <summary>Whether the same request may succeed later. It is false for a failed task, since the cluster has already retried it.</summary>
    public bool IsTransient { get; init; } = statusCode is HttpStatusCode.TooManyRequests or HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout;

    /// <summary>The id of the task, if the request was about one. If only the connection was lost, use it to wait for the result.</summary>
    public string? TaskId { get; internal set; }

    /// <summary>Adds the code, for programs that print the exception.</summary>
    public override string ToString() => base.ToString().Insert(GetType().FullName!.Length, $" ({Code})");
}
