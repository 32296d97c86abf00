using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace AgentNet.Gateway.Tests.Client;

/// <summary>A server that refuses a large body after two seconds, which is longer than HttpClient waits for "100 Continue" by default.</summary>
internal static class SlowRefusingNode
{
    /// <summary>More than Kestrel accepts, so it closes the connection after its answer.</summary>
    public static string LargeText => new('x', 31_000_000);

    public static async Task<WebApplication> StartAsync()
    {
        var node = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
        node.Map("/v1/{**path}", async http =>
        {
            await Task.Delay(TimeSpan.FromSeconds(2));
            try
            {
                await http.Request.Body.CopyToAsync(Stream.Null);
            }
            catch (BadHttpRequestException refused)
            {
                http.Response.StatusCode = refused.StatusCode;
                await http.Response.WriteAsJsonAsync(new { code = "payload-too-large", detail = refused.Message });
            }
        });
        await node.StartAsync();
        return node;
    }
}
