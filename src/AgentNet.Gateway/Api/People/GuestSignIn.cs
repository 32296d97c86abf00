using System.Security.Cryptography;
using System.Text;
using AgentNet.Gateway.Access;

namespace AgentNet.Gateway.Api.People;

/// <summary>Tells visitors without a login apart by a random cookie. The store gets only its hash, and no node needs a key.</summary>
internal static class GuestSignIn
{
    private const string Name = "agentnet-guest";
    private const int Length = 32;

    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(30);

    public static PersonIdentity Of(HttpContext http)
    {
        // With this prefix, no other subdomain can plant a cookie that it knows.
        var name = http.Request.IsHttps ? $"__Host-{Name}" : Name;
        var secret = http.Request.Cookies[name] is { Length: Length } known && known.All(char.IsAsciiHexDigit)
            ? known
            : RandomNumberGenerator.GetHexString(Length);
        http.Response.Cookies.Append(name, secret, new CookieOptions
        {
            HttpOnly = true, IsEssential = true, MaxAge = Lifetime, SameSite = SameSiteMode.Lax, Secure = http.Request.IsHttps,
        });
        return new PersonIdentity($"guest|{Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(secret)))[..Length]}", tenant: "");
    }
}
