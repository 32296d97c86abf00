using System.Text.RegularExpressions;
using AgentNet.Audit;
using AgentNet.Gateway.Access.Threats;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Api.Audit;

/// <summary>Records the calls of tools over MCP that were refused. All others are tasks.</summary>
internal static partial class McpAudit
{
    private const string Action = "mcp.tools.call";

    public static IServiceCollection AddMcpAudit(this IServiceCollection services) => services.AddOptions<McpServerOptions>()
        .PostConfigure<AuditLog, ThreatMonitor>((server, audit, threats) =>
            server.Filters.Request.CallToolWithAlternateFilters.Insert(0, async (call, next, cancellationToken) =>
            {
                var answer = await next(call, cancellationToken);

                // MCP has no codes for refusals. Models read them at the end of the text.
                if (answer.Result is { IsError: true, Content: [TextContentBlock { Text: var text }] } && Code().Match(text) is { Success: true } code
                    && RequestAudit.IsRefusal(code.Value))
                {
                    audit.Record(call.User, Action, call.Params.Name, code.Value);
                    threats.CountRefusal(call.User, code.Value);
                }

                return answer;
            })).Services;

    [GeneratedRegex(@"(?<=\()[a-z-]+(?=\)$)")]
    private static partial Regex Code();
}
