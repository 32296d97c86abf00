using AgentNet.Common.Tenants;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Http;

/// <summary>Answers with problem details for the exceptions that <see cref="ProblemFilter"/> does not see or does not expect.</summary>
internal static class UnexpectedErrors
{
    public static TBuilder WithProblemsForErrors<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder
    {
        endpoints.Finally(endpoint =>
        {
            var next = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = http => AnswerAsync(http, next);
        });
        return endpoints;
    }

    private static async Task AnswerAsync(HttpContext http, RequestDelegate next)
    {
        // The node's own routes identify their clients themselves.
        RequestUser.Current = null;
        try
        {
            await next(http);
        }
        catch (Exception failure) when (!http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            http.Response.ContentLength = null;
            await ProblemFilter.Answer(ProblemFilter.Explain(failure) ?? Report(http, failure)).ExecuteAsync(http);
        }
    }

    // The message of the exception may contain data of other clients, so only the log gets it.
    private static Problem Report(HttpContext http, Exception failure)
    {
        http.RequestServices.GetRequiredService<ILogger<ProblemFilter>>()
            .LogError(failure, "Request {Request} to {Endpoint} has failed.", http.TraceIdentifier, http.GetEndpoint()?.DisplayName);
        return new Problem("internal-error", $"The node has failed with {failure.GetType().Name}. Its log has the details under {http.TraceIdentifier}.");
    }
}
