using Microsoft.Extensions.AI;
using Microsoft.Net.Http.Headers;

namespace AgentNet.Gateway.Http;

/// <summary>Serves a file of a conversation. A person or a model has made it, so browsers must not run it.</summary>
internal static class FileAnswer
{
    // Browsers show these without running anything. All other files are downloads.
    private static readonly string[] InlineTypes =
        ["image/png", "image/jpeg", "image/gif", "image/webp", "audio/mpeg", "audio/wav", "audio/ogg", "video/mp4", "video/webm"];

    public static IResult Of(HttpContext http, DataContent file)
    {
        var isInline = InlineTypes.Contains(file.MediaType);
        var disposition = new ContentDispositionHeaderValue(isInline ? "inline" : "attachment");
        if (!string.IsNullOrEmpty(file.Name)) disposition.SetHttpFileName(file.Name);

        var headers = http.Response.Headers;
        headers.ContentDisposition = disposition.ToString();
        headers.XContentTypeOptions = "nosniff";
        headers.ContentSecurityPolicy = "default-src 'none'; frame-ancestors 'none'; sandbox";
        return Results.Bytes(file.Data, isInline ? file.MediaType : "application/octet-stream");
    }
}
