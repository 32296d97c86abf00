using System.Text.Json.Nodes;
using A2A;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>An error for both bindings of A2A: JSON-RPC has an error number, HTTP a status with its name, and both have a reason.</summary>
internal sealed record A2AError(A2AErrorCode Code, int Status, string StatusName, string Reason, string Domain, string Message)
{
    private const string ProtocolDomain = "a2a-protocol.org";

    /// <summary>Returns null for an unexpected exception, which is a bug.</summary>
    public static A2AError? Of(Exception error) => error switch
    {
        A2AException refused => Of(refused.ErrorCode, refused.Message),
        AgentNetException { Code: "unknown-task" } unknown => Of(A2AErrorCode.TaskNotFound, unknown.Message),
        _ => ProblemFilter.Explain(error) is { } problem ? Of(problem) : null,
    };

    public JsonObject ToRpc() => new()
    {
        ["code"] = (int)Code,
        ["message"] = Message,
        ["data"] = new JsonArray(Details()),
    };

    public JsonObject ToHttp() => new()
    {
        ["error"] = new JsonObject { ["code"] = Status, ["status"] = StatusName, ["message"] = Message, ["details"] = new JsonArray(Details()) },
    };

    private JsonObject Details() => new()
    {
        ["@type"] = "type.googleapis.com/google.rpc.ErrorInfo",
        ["reason"] = Reason,
        ["domain"] = Domain,
    };

    private static A2AError Of(A2AErrorCode code, string message)
    {
        var (status, name, reason) = code switch
        {
            A2AErrorCode.TaskNotFound => (404, "NOT_FOUND", "TASK_NOT_FOUND"),
            A2AErrorCode.TaskNotCancelable => (400, "FAILED_PRECONDITION", "TASK_NOT_CANCELABLE"),
            A2AErrorCode.PushNotificationNotSupported => (400, "FAILED_PRECONDITION", "PUSH_NOTIFICATION_NOT_SUPPORTED"),
            A2AErrorCode.UnsupportedOperation => (400, "FAILED_PRECONDITION", "UNSUPPORTED_OPERATION"),
            A2AErrorCode.ContentTypeNotSupported => (400, "INVALID_ARGUMENT", "CONTENT_TYPE_NOT_SUPPORTED"),
            A2AErrorCode.ExtendedAgentCardNotConfigured => (400, "FAILED_PRECONDITION", "EXTENDED_AGENT_CARD_NOT_CONFIGURED"),
            A2AErrorCode.VersionNotSupported => (400, "FAILED_PRECONDITION", "VERSION_NOT_SUPPORTED"),
            A2AErrorCode.MethodNotFound => (404, "UNIMPLEMENTED", "METHOD_NOT_FOUND"),
            _ => (400, "INVALID_ARGUMENT", "INVALID_REQUEST"),
        };
        return new A2AError(code, status, name, reason, ProtocolDomain, message);
    }

    /// <summary>An error of the network keeps its code as the reason: unknown-capability is UNKNOWN_CAPABILITY.</summary>
    public static A2AError Of(Problem refused)
    {
        var status = ProblemCatalog.Find(refused.Code)?.Status ?? StatusCodes.Status500InternalServerError;
        var (code, name) = status switch
        {
            StatusCodes.Status403Forbidden => (A2AErrorCode.InvalidRequest, "PERMISSION_DENIED"),
            StatusCodes.Status404NotFound => (A2AErrorCode.InvalidParams, "NOT_FOUND"),
            StatusCodes.Status429TooManyRequests => (A2AErrorCode.InvalidRequest, "RESOURCE_EXHAUSTED"),
            < 500 => (A2AErrorCode.InvalidParams, "INVALID_ARGUMENT"),
            StatusCodes.Status503ServiceUnavailable => (A2AErrorCode.InternalError, "UNAVAILABLE"),
            _ => (A2AErrorCode.InternalError, "INTERNAL"),
        };
        return new A2AError(code, status, name, refused.Code.Replace('-', '_').ToUpperInvariant(), "agentnet", refused.Message);
    }
}
