using AgentNet.AI.Exchanges;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Http;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Maps the routes of one chat.</summary>
internal sealed class ChatRoutes(RouteGroupBuilder group, string agent, AgentChatOptions options)
{
    /// <param name="refuse">Writes a problem in the form that the route's clients show. The default is problem details.</param>
    public void Map(string method, string path, Func<ChatRequest, Task<IResult>> handle, Func<HttpContext, Problem, int, IResult>? refuse = null)
    {
        var depth = path.Count(character => character == '/');
        group.MapMethods(path, [method], AnswerAsync)
            .WithMetadata(new ProblemFormat((http, problem, status) => (refuse ?? AsDetails)(http, ForPeople(http, problem, status, "chat"), status)))
            .ExcludeFromDescription();

        async Task<IResult> AnswerAsync(HttpContext http, CancellationToken stop)
        {
            var request = await OpenAsync(http, depth, stop);
            var answer = await handle(request);

            // The stream of an answer refers to its request, and may last for long.
            request.Files.Clear();
            return answer;
        }
    }

    /// <summary>Returns the path of the chat. Its prefix may lie in a group of the application, which has parameters.</summary>
    private static string RootOf(HttpContext http, int depth) =>
        string.Join('/', (http.Request.PathBase + http.Request.Path).ToUriComponent().TrimEnd('/').Split('/')[..^depth]);

    private static IResult AsDetails(HttpContext http, Problem problem, int status) => ProblemFilter.ToDetails(problem);

    // The messages of server errors and of a tenant's limit are for operators, and may quote an exception.
    internal static Problem ForPeople(HttpContext http, Problem problem, int status, string service)
    {
        http.Response.Headers["AgentNet-Error"] = problem.Code;
        if (status < StatusCodes.Status500InternalServerError && problem.Code != "tenant-full") return problem;

        http.RequestServices.GetRequiredService<ILogger<ChatRoutes>>()
            .LogWarning("Request {Request} to the {Service} was refused with {Code}: {Reason}", http.TraceIdentifier, service, problem.Code, problem.Message);
        return new Problem(problem.Code, $"The {service} is not available at the moment. Try again later. (Request {http.TraceIdentifier})");
    }

    private async Task<ChatRequest> OpenAsync(HttpContext http, int depth, CancellationToken cancellationToken)
    {
        var found = ChatTarget.Of(agent, await http.RequestServices.GetRequiredService<AgentLookup>().FindAsync(agent, cancellationToken)).Agent;
        http.User.RequireAgent(found.Name);
        return new ChatRequest(http, agent, found.Name, options, RootOf(http, depth));
    }
}
