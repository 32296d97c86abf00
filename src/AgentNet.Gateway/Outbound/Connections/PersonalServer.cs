using System.Net.Http.Headers;
using System.Text;
using AgentNet.Gateway.Connections;
using AgentNet.People;
using AgentNet.Tasks.People;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>An MCP server that each task calls with the token of its person. Each call has its own session, so people share no header and no state.</summary>
internal sealed class PersonalServer(string name, ConnectionOptions settings, AccessTokenFinder tokens) : IToolServer
{
    // A cookie of the server would pass from one person to the next.
    private static readonly SocketsHttpHandler Sockets =
        new() { UseCookies = false, AllowAutoRedirect = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5) };

    public AgentKind Kind => AgentKind.Tool;

    public Uri Url => settings.Url!;

    /// <summary>The last list, which a call needs because its session lists nothing.</summary>
    public IReadOnlyList<Tool> Tools { get; set; } = [];

    public async Task<IReadOnlyList<Tool>> ListToolsAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (settings.ListAs is { } person)
            {
                var account = new AccessTokenRequest(name, settings.ListAsTenant ?? "", person);
                return Tools = await UseAsync(account, (session, _) => session.ListToolsAsync(cancellationToken), cancellationToken);
            }

            using var http = CreateClient(new KeyRefusals(Sockets));
            if (settings.Key is { } key) http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key);
            await using var shared = await McpConnection.OpenAsync(settings.Url!, http, cancellationToken);
            return Tools = await shared.ListToolsAsync(cancellationToken);
        }
        catch (Exception failure) when (failure is not (AgentNetException or OperationCanceledException))
        {
            if (failure is ConsentNeededException { Scopes: { } scopes } lack) await tokens.DemandScopesAsync(lack.Request, scopes, cancellationToken);

            var advice = failure is ConsentNeededException { Request: var request } needed
                ? $"'{name}' lists its tools with the account of '{request.Person}', which {(needed.Scopes is null ? "is not connected" : "lacks a scope")}. "
                    + tokens.FindLink(request)
                : KeyRefusals.Describe(failure, name) is null ? null
                : $"'{name}' refuses to list its tools. Set {ConnectionOptions.Section}:{name}:ListAs to the id of a user, or set a valid Key.";
            throw new AgentNetException(
                "connection-failed",
                advice ?? $"The tools of '{name}' cannot be listed: {failure.Message}",
                advice is null ? failure : new KeyRefusals.KeyRefusedException(advice));
        }
    }

    /// <exception cref="ConsentNeededException">The person has no valid token.</exception>
    public Task<ToolAnswer> CallAsync(string tool, ToolCall call, CancellationToken cancellationToken) => UseAsync(
        AccessTokenFinder.RequestOf(new TaskRequest { Id = call.TaskId, Person = call.Person }, name),
        async (session, bearer) =>
        {
            session.Remember([.. Tools.Where(known => known.Name == tool)]);
            var answer = await session.CallAsync(tool, call, cancellationToken);
            return new ToolAnswer(Hide(answer.Result), answer.Parts is null ? null : Hide(answer.Parts));

            byte[] Hide(byte[] json) => Encoding.UTF8.GetBytes(bearer.Hide(Encoding.UTF8.GetString(json)));
        },
        cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static HttpClient CreateClient(DelegatingHandler handler) => new(handler, disposeHandler: false) { Timeout = Timeout.InfiniteTimeSpan };

    private async Task<T> UseAsync<T>(AccessTokenRequest account, Func<McpConnection, BearerHandler, Task<T>> use, CancellationToken cancellationToken)
    {
        var token = await tokens.FindAsync(account, cancellationToken) ?? throw new ConsentNeededException(account);
        var bearer = new BearerHandler(Sockets, tokens, account, token);
        try
        {
            using var http = CreateClient(bearer);
            await using var session = await McpConnection.OpenAsync(settings.Url!, http, cancellationToken);
            return await use(session, bearer);
        }
        catch (Exception) when (bearer.Refusal is { } refusal)
        {
            throw refusal;
        }
        catch (Exception failure) when (bearer.Hide(failure.Message) is var hidden && hidden != failure.Message)
        {
            throw failure is PermanentTaskException permanent ? new PermanentTaskException(permanent.Code, hidden) : new HttpRequestException(hidden);
        }
    }
}
