using Microsoft.AspNetCore.Http.Features;

namespace AgentNet.Gateway.Api.Workers;

/// <summary>
/// Discards the body of a worker's request that exceeds the application's size limit, and then answers with 413. Otherwise Kestrel would close the
/// connection during the upload. The worker would see a network error instead of the answer, and would retry without end.
/// </summary>
internal static class OversizedReports
{
    // The modules for Python and JavaScript refuse larger values themselves.
    private const long MaxDiscardedBytes = 30_000_000;

    public static async ValueTask<object?> RefuseAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var (http, request) = (context.HttpContext, context.HttpContext.Request);
        var limit = http.Features.Get<IHttpMaxRequestBodySizeFeature>();
        var max = limit?.MaxRequestBodySize;

        // A sender that waits for "100 Continue" gets the server's own refusal in time.
        var isTooLarge = request.ContentLength > max && request.ContentLength <= MaxDiscardedBytes;
        if (!isTooLarge || limit is not { IsReadOnly: false } || request.Headers.Expect.Count > 0) return await next(context);

        limit.MaxRequestBodySize = request.ContentLength;
        await request.Body.CopyToAsync(Stream.Null, http.RequestAborted);
        throw new BadHttpRequestException(
            $"The request has {request.ContentLength} bytes, but the application accepts at most {max} bytes.", StatusCodes.Status413PayloadTooLarge);
    }
}
