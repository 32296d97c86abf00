using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;

namespace BrowserTests.Adoption.Applications;

/// <summary>Sends the token of the signed-in user to the backend.</summary>
internal sealed class TokenHandler(IHttpContextAccessor accessor) : DelegatingHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (accessor.HttpContext is { } http) request.Headers.Authorization = new("Bearer", await http.GetTokenAsync("access_token"));
        return await base.SendAsync(request, cancellationToken);
    }
}
