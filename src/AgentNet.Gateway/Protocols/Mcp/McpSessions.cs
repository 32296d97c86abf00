using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Protocols.Mcp;

/// <summary>
/// Lets clients cancel calls by a notification, as they do up to revision 2025-11-25. Each client gets a session id, which links a notification to the call
/// before it. Nodes store no sessions: the id is part of a label of the task, so the notification may reach any node.
/// </summary>
internal sealed class McpSessions(TaskClient tasks)
{
    private const string Header = "Mcp-Session-Id";
    private const string FirstVersionWithout = "2026-07-28";
    private const int MaxNotificationBytes = 4096;

    /// <summary>Returns the session id; null for revisions without sessions, in which a client cancels a call by closing its connection.</summary>
    public static string? Of(HttpContext http) => http.Items[typeof(McpSessions)] as string;

    /// <summary>Returns the label for the task of a call.</summary>
    public static string LabelOf(string session, string requestId) =>
        $"mcp-call={Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{session}\n{requestId}")).AsSpan(0, 16))}";

    public async Task AnswerAsync(HttpContext http, RequestDelegate next)
    {
        // The SDK runs without sessions here, and refuses requests with a session id.
        var given = http.Request.Headers[Header].ToString();
        http.Request.Headers.Remove(Header);
        if (!HttpMethods.IsPost(http.Request.Method) || string.CompareOrdinal(http.Request.Headers["MCP-Protocol-Version"].ToString(), FirstVersionWithout) >= 0)
        {
            await next(http);
            return;
        }

        var session = given == "" ? Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16)) : given;
        http.Items[typeof(McpSessions)] = session;
        http.Response.Headers[Header] = session;
        if (given != "" && await ReadCancelledAsync(http) is { } requestId)
        {
            var running = await tasks.FindAsync(new FindTasks { Labels = { LabelOf(session, requestId) }, Limit = 10 }, http.RequestAborted);
            foreach (var task in running.Where(task => task.EndedAt == 0))
                await tasks.CancelAsync(new CancelTasks { TaskId = task.Request.Id, Reason = ToolCalls.Cancelled }, http.RequestAborted);
            http.Response.StatusCode = StatusCodes.Status202Accepted;
            return;
        }

        await next(http);
    }

    /// <summary>Returns the id of the request that the client cancels; null for every other message, which is left unread.</summary>
    private static async Task<string?> ReadCancelledAsync(HttpContext http)
    {
        var reader = http.Request.BodyReader;
        var read = await reader.ReadAsync(http.RequestAborted);
        while (!read.IsCompleted && read.Buffer.Length <= MaxNotificationBytes)
        {
            reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            read = await reader.ReadAsync(http.RequestAborted);
        }

        try
        {
            if (read.Buffer.Length > MaxNotificationBytes) return null;

            var message = JsonNode.Parse(Encoding.UTF8.GetString(read.Buffer)) as JsonObject;
            return $"{message?["method"]}" == NotificationMethods.CancelledNotification ? (message!["params"] as JsonObject)?["requestId"]?.ToJsonString() : null;
        }
        catch (JsonException)
        {
            // The SDK reports the error.
            return null;
        }
        finally
        {
            reader.AdvanceTo(read.Buffer.Start);
        }
    }
}
