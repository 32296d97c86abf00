using Microsoft.AspNetCore.Http.Features;

namespace AgentNet.Gateway.Api.Workers;

/// <summary>
/// Refuses a report that exceeds the application's limit on requests, but only after all of it has arrived. Kestrel would close the connection at once.
/// A worker that is still sending takes that for an outage, and sends the report again for ever.
/// </summary>
internal static class OversizedReports
{
    // Workers do not send more.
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
