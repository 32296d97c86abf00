using System.Security.Cryptography;
using System.Text;
using AgentNet.Gateway.Api.Signals;
using AgentNet.Signals;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Gateway.Tests.Signals;

public sealed class WebhookSignatureTests
{
    private const string Secret = "It's a Secret to Everybody";
    private const long Time = 1614265330;

    /// <summary>The example in the documentation of GitHub.</summary>
    [Theory]
    [InlineData("sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17", true)]
    [InlineData("sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e18", false)]
    [InlineData("", false)]
    public void A_request_of_GitHub_is_verified(string signature, bool isSigned) =>
        IsSigned(Options("github"), "Hello, World!", ("X-Hub-Signature-256", signature)).ShouldBe(isSigned);

    [Fact]
    public void A_request_of_Stripe_is_verified()
    {
        // While a secret is being replaced, Stripe signs with the old and the new one. v0 is for tests.
        IsFromStripe($"t={Time},v1={Sign($"{Time}.{{}}", "old secret")},v1={Sign($"{Time}.{{}}")},v0=6ffbb59b").ShouldBeTrue();
        IsFromStripe($"t={Time},v0={Sign($"{Time}.{{}}")}").ShouldBeFalse();
        IsFromStripe($"t={Time + 1},v1={Sign($"{Time}.{{}}")}").ShouldBeFalse();
        IsFromStripe($"t={Time - 301},v1={Sign($"{Time - 301}.{{}}")}").ShouldBeFalse();
        IsFromStripe($"v1={Sign(".{}")}").ShouldBeFalse();
        IsFromStripe(Sign("{}")).ShouldBeFalse();

        static bool IsFromStripe(string header) => IsSigned(Options("stripe"), "{}", ("Stripe-Signature", header));
    }

    /// <summary>The example that the libraries of Standard Webhooks test.</summary>
    [Theory]
    [InlineData("msg_p5jXN8AQM9LWM0D4loKWxJek", "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=", true)]
    [InlineData("msg_p5jXN8AQM9LWM0D4loKWxJek", "v1a,aG5P v1,b2xk v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=", true)]
    [InlineData("msg_p5jXN8AQM9LWM0D4loKWxJek", "v2,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=", false)]
    [InlineData("msg_another", "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=", false)]
    public void A_request_of_Standard_Webhooks_is_verified(string id, string signature, bool isSigned) => IsSigned(
        Options("standard", "whsec_" + "MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"),
        """{"test": 2432232314}""",
        ("webhook-id", id), ("webhook-timestamp", $"{Time}"), ("webhook-signature", signature)).ShouldBe(isSigned);

    [Fact]
    public void A_request_with_another_header_is_verified()
    {
        IsSigned(Options("hmac"), "{}", ("X-Signature", Sign("{}").ToUpperInvariant())).ShouldBeTrue();
        IsSigned(Options("hmac"), "{}", ("X-Signature", Convert.ToBase64String(Convert.FromHexString(Sign("{}"))))).ShouldBeTrue();
        IsSigned(Options("hmac"), "{}", ("X-Signature", Sign("{ }"))).ShouldBeFalse();
    }

    [Theory]
    [InlineData("", "has no signature")]
    [InlineData("t=1,v1=ab", "more than 5 minutes")]
    [InlineData("t=1614265330,v1=ab", "another secret")]
    public void A_refusal_names_its_cause(string header, string cause)
    {
        using var signature = new WebhookSignature(Options("stripe"), _ => header, DateTimeOffset.FromUnixTimeSeconds(Time));

        signature.IsValid().ShouldBeFalse();
        signature.Refusal.ShouldContain(cause);
    }

    [Theory]
    [InlineData("old", Secret, true)]
    [InlineData("old", "old", true)]
    [InlineData("old", "older", false)]
    [InlineData("", "", false)]
    public void During_a_change_both_secrets_are_accepted(string previous, string used, bool isSigned) =>
        IsSigned(new() { Kind = "github", Secret = Secret, PreviousSecret = previous }, "{}", ("X-Hub-Signature-256", Sign("{}", used))).ShouldBe(isSigned);

    [Theory]
    [InlineData("whsec_")]
    [InlineData("whsec_not base64!")]
    [InlineData("whpk_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")]
    public void A_secret_that_is_not_one_of_Standard_Webhooks_stops_the_start(string secret)
    {
        Dictionary<string, string> webhook = new() { ["Kind"] = "standard", ["Secret"] = secret, ["Signal"] = "mail", ["Key"] = "id" };
        var settings = webhook.Select(setting => KeyValuePair.Create($"AgentNet:Webhooks:mail:{setting.Key}", (string?)setting.Value));

        Should.Throw<AgentNetException>(() => AgentNetOptions.Read(new ConfigurationBuilder().AddInMemoryCollection(settings).Build()))
            .Message.ShouldContain("followed by base64");
    }

    private static WebhookOptions Options(string kind, string secret = Secret) => new() { Kind = kind, Secret = secret };

    private static bool IsSigned(WebhookOptions options, string body, params (string Name, string Value)[] headers)
    {
        using var signature = new WebhookSignature(
            options, name => headers.ToDictionary().GetValueOrDefault(name, ""), DateTimeOffset.FromUnixTimeSeconds(Time));
        signature.Append(Encoding.UTF8.GetBytes(body));
        return signature.IsValid();
    }

    private static string Sign(string text, string secret = Secret) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(text)));
}
