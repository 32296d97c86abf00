using System.Data.Common;
using AgentNet.Audit;
using AgentNet.Caps;
using AgentNet.Common;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using Google.Protobuf;

namespace AgentNet.Gateway;

/// <summary>Answers with the result of an endpoint as JSON, or with its error as problem details, which include a stable code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ProblemFilter : IEndpointFilter
{
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        // Results contain what clients and models have written. A browser that opens one must neither run nor keep it.
        var headers = context.HttpContext.Response.Headers;
        (headers.XContentTypeOptions, headers.ContentSecurityPolicy, headers.CacheControl) = ("nosniff", "default-src 'none'; frame-ancestors 'none'", "no-store");
        try
        {
            var answer = await next(context);
            RequestAudit.Record(context.HttpContext, AuditEntry.Done, answer);
            return answer as IResult ?? GatewayJson.Answer(answer);
        }
        catch (Exception failure) when (Explain(failure) is { } problem)
        {
            return Answer(problem);
        }
    }

    /// <summary>Returns the problem that caused an exception, or null for an unexpected exception, which is a bug.</summary>
    internal static Problem? Explain(Exception failure) =>
        FindProblem(failure) is { } problem ? Tenant.Current.IsRestricted ? ForPerson(problem) : problem : null;

    /// <summary>Leaves out the details of the network's own faults, which may name nodes or quote an exception.</summary>
    private static Problem ForPerson(Problem problem) => ProblemCatalog.Find(problem.Code) is { Status: >= 500 } || problem.Code == "update-unfinished"
        ? new Problem(problem.Code, "The service is not available at the moment. Try again later.")
        : problem;

    private static Problem? FindProblem(Exception failure) => failure switch
    {
        AgentNetException refused => refused.Problem,

        // The same code as the coordinator's, which cannot run without its database.
        DbException => new Problem("coordinator-unavailable", $"The database does not answer: {failure.Message}"),
        PermanentTaskException { Code: "payload-missing" } => new Problem("content-missing", failure.Message),
        InvalidProtocolBufferException => new Problem("store-damaged", "A row of the store cannot be read. `agentnet audit verify` names the tasks that were changed."),
        BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge } => new Problem("payload-too-large", $"{failure.Message} Pass a reference to the data instead, such as the path of a file."),
        BadHttpRequestException => new Problem("invalid-request", failure.Message),
        _ => null,
    };

    internal static IResult Answer(Problem problem) => new Refusal(problem);

    internal static IResult ToDetails(Problem problem)
    {
        var known = ProblemCatalog.Find(problem.Code);
        return Results.Problem(
            problem.Message,
            statusCode: known?.Status ?? StatusCodes.Status500InternalServerError,
            title: known?.Title,
            type: $"urn:agentnet:{problem.Code}",
            extensions: new Dictionary<string, object?> { ["code"] = problem.Code });
    }

    private sealed class Refusal(Problem problem) : IResult
    {
        public Task ExecuteAsync(HttpContext http)
        {
            RequestAudit.Record(http, problem.Code);
            var status = ProblemCatalog.Find(problem.Code)?.Status ?? StatusCodes.Status500InternalServerError;
            if (status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden)
                http.RequestServices.GetRequiredService<ClientRefusals>().Count(http.User);
            if (RetryAdvice.ReadSeconds(problem, http.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow()) is { } seconds)
                http.Response.Headers.RetryAfter = $"{seconds}";
            if (problem.Code == NodeWait.Code) http.Response.Headers.RetryAfter = $"{NodeWait.RetryAfterSeconds}";
            var shown = PersonIdentity.Of(http.User) is null ? problem : ForPerson(problem);
            return (http.GetEndpoint()?.Metadata.GetMetadata<ProblemFormat>()?.Answer(http, shown, status) ?? ToDetails(shown)).ExecuteAsync(http);
        }
    }
}
