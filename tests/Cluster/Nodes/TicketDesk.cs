using System.Net;
using System.Security.Claims;
using AgentNet;

namespace ClusterTests.Nodes;

/// <summary>The application of the story about consents. Its agent reads a profile with the token of the task's person.</summary>
internal static class TicketDesk
{
    public const string Name = "profile";

    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseCookies = false, UseProxy = false });

    public static AgentNetBuilder Add(AgentNetBuilder net) => net.AddAgent(Name, Name, async (string connection, TaskContext context) =>
    {
        for (string? token = null; ;)
        {
            token = await context.GetTokenAsync(connection, rejected: token);
            using var request = new HttpRequestMessage(HttpMethod.Get, $"{net.Configuration[$"Connections:{connection}:Authority"]}/me");
            request.Headers.Authorization = new("Bearer", token);
            using var response = await Http.SendAsync(request, context.CancellationToken);
            if (response.StatusCode != HttpStatusCode.Unauthorized) return $"Profile of {await response.Content.ReadAsStringAsync()}";
        }
    });

    /// <summary>The header X-User stands for the application's sign-in.</summary>
    public static void Map(WebApplication app)
    {
        app.Use((http, next) =>
        {
            if (http.Request.Headers["X-User"] is [{ } user]) http.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim("sub", user)], "shop"));
            return next(http);
        });
        app.MapAgentAccounts("/accounts");
    }
}
