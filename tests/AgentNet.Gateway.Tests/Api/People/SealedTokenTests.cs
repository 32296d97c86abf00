using System.Text.Json;
using AgentNet.Gateway.Access;
using AgentNet.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace AgentNet.Gateway.Tests.People;

[NotUnder(Profile.Tenant | Profile.Sealed | Profile.Replicated, "It has its own clients, and restarts its node with other keys.")]
public sealed class SealedTokenTests : IDisposable
{
    private static readonly ShortTokens.Grant Grant = new("carol", "", "desk", [], []);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_stored_secret_alone_signs_only_tokens_that_may_be_from_before_the_encryption()
    {
        string earlier;
        await using (var plain = await GatewayNode.StartAsync(_folder.Path, net => net.AddAgent<Desk>(), DeskNode.Settings))
        {
            earlier = plain.Services.GetRequiredService<ShortTokens>().Sign(Grant, DateTimeOffset.UtcNow.AddMinutes(50));
            await plain.StopAsync();
        }

        var key = ("AgentNet:Seal:Keys:0", Convert.ToBase64String(Enumerable.Repeat((byte)3, 32).ToArray()));
        await using var node = await GatewayNode.StartAsync(_folder.Path, net => net.AddAgent<Desk>(), [.. DeskNode.Settings, key]);
        var stored = new SymmetricSecurityKey(node.Services.GetRequiredService<SecretStore>().Get("person-token-secret"));
        var later = DateTimeOffset.UtcNow.AddHours(2);

        (await StatusAsync(earlier)).ShouldBe(200);
        (await StatusAsync(SignWith(stored, DateTimeOffset.UtcNow.AddMinutes(50)))).ShouldBe(200);
        (await StatusAsync(SignWith(stored, later))).ShouldBe(401);
        (await StatusAsync(node.Services.GetRequiredService<ShortTokens>().Sign(Grant, later))).ShouldBe(200);
        await node.StopAsync();

        async Task<int> StatusAsync(string token) => (await DeskNode.SendAsync(node.Urls.First(), token, "GET", "/v1/tasks")).Status;
    }

    private static string SignWith(SecurityKey key, DateTimeOffset expiresAt) => "agentnet-person." + new JsonWebTokenHandler().CreateToken(
        new SecurityTokenDescriptor
        {
            Claims = new Dictionary<string, object> { ["grant"] = JsonSerializer.Serialize(Grant, JsonSerializerOptions.Web) },
            Expires = expiresAt.UtcDateTime,
            SigningCredentials = new SigningCredentials(key, SecurityAlgorithms.HmacSha256),
        });
}
