using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Common.Sealing;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Tests.Sealing;

public sealed class SealerTests
{
    // The npm package jose 6.3.1 has sealed the card for this key, with the code in docs/secure/sealed-values.md.
    private const string KeyOfExample =
        "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgw8VsgTLv1mPWr+7SeVt+gheNVmz4nIjUBXeJFyEhnYKhRANCAAT00xZPgbFDrC94FApxmE/kS46tmYhSP5"
        + "uff/MmwEyzcMbrGy/WAq4GXv+FZNMGMAKsGVn2SP4TAQ19vyfd3M+R";

    private const string SealedByJose =
        "eyJhbGciOiJFQ0RILUVTIiwiZW5jIjoiQTI1NkdDTSIsImVwayI6eyJ4IjoicXNTWjhtUFlrT2ZsUTRneTVTNDJOVnkwTjRGNGZQLV93OUs1bWZkMVhqNCIsImNydiI6Il"
        + "AtMjU2Iiwia3R5IjoiRUMiLCJ5IjoiNExNWFFRdDVGazJ1Y3FEYWdBTWtxOFg1UmNkRHNpcVUzVG1UUDRjRUtuSSJ9fQ..59wgnO76zjg71MXx.JnhokaF2eEfWWNDQjfT"
        + "DrfxJnozI3-8Pl8fAK6k5Cs4.6Bpg8-VfcVnJFj5LD7yPng";

    private static readonly Card Secret = new("4111 1111 1111 1111");
    private static readonly (string PrivateKey, string PublicKey) Billing = ServiceKey.CreatePair();
    private static readonly (string PrivateKey, string PublicKey) Other = ServiceKey.CreatePair();
    private static readonly Sealer Shop = Create(("Seal:PublicKeys:billing", Billing.PublicKey));

    [Fact]
    public void Only_the_service_with_the_private_key_opens_a_value()
    {
        var card = Shop.Seal(Secret, "billing");

        Create(("Seal:PrivateKeys", Billing.PrivateKey)).Open(card).ShouldBe(Secret);
        Should.Throw<AgentNetException>(() => Shop.Open(card)).Code.ShouldBe("wrong-private-key");
        Should.Throw<AgentNetException>(() => Create(("Seal:PrivateKeys", Other.PrivateKey)).Open(card)).Code.ShouldBe("wrong-private-key");
    }

    [Fact]
    public void Equal_values_cannot_be_recognized() => Shop.Seal(Secret, "billing").ShouldNotBe(Shop.Seal(Secret, "billing"));

    [Fact]
    public void A_value_from_a_library_of_another_language_is_opened() =>
        Create(("Seal:PrivateKeys", KeyOfExample)).Open(new Sealed<Card>(SealedByJose)).ShouldBe(Secret);

    [Fact]
    public void A_service_seals_for_itself_with_its_first_key_and_opens_with_all()
    {
        var billing = Create(("Service", "billing"), ("Seal:PrivateKeys:0", Other.PrivateKey), ("Seal:PrivateKeys:1", Billing.PrivateKey));

        billing.Open(Shop.Seal(Secret, "billing")).ShouldBe(Secret);
        Create(("Seal:PrivateKeys", Other.PrivateKey)).Open(billing.Seal(Secret, "billing")).ShouldBe(Secret);
        Should.Throw<AgentNetException>(() => billing.Seal(Secret, "shop")).Code.ShouldBe("no-public-key");
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_changed_value_is_refused(int part)
    {
        var parts = SealedByJose.Split('.');
        parts[part] = $"A{parts[part][1..]}";

        Should.Throw<AgentNetException>(() => Create(("Seal:PrivateKeys", KeyOfExample)).Open(new Sealed<Card>(string.Join('.', parts))))
            .Code.ShouldBe("wrong-private-key");
    }

    [Fact]
    public void A_sender_key_that_is_not_on_the_curve_is_refused()
    {
        var changed = new Sealed<Card>(ChangeHeader(header => header["epk"]!["x"] = Base64Url.EncodeToString(new byte[32])));

        Should.Throw<AgentNetException>(() => Create(("Seal:PrivateKeys", KeyOfExample)).Open(changed)).Code.ShouldBe("wrong-private-key");
    }

    [Fact]
    public void The_error_for_content_of_another_type_does_not_quote_it()
    {
        var wrong = new Sealed<Card>(Shop.Seal(new Dictionary<string, int> { [Secret.Number] = 1 }, "billing").ToString());

        var refused = Should.Throw<PermanentTaskException>(() => Create(("Seal:PrivateKeys", Billing.PrivateKey)).Open(wrong));
        refused.Message.ShouldContain(nameof(Card));
        refused.ToString().ShouldNotContain(Secret.Number);
    }

    [Fact]
    public void The_schema_accepts_only_sealed_values()
    {
        var schema = PayloadSchema.Of(typeof(Charge));
        string? Check(object? card) => schema.FindViolation(JsonSerializer.SerializeToUtf8Bytes(new { card }, AgentJson.Options));

        Check(Shop.Seal(Secret, "billing")).ShouldBeNull();
        Check(null).ShouldBeNull();
        object[] others =
        [
            Secret, Secret.Number, "a..b.c.d", "W10..AAAA.AAAA.AAAA", SealedByJose[..^2], ChangeHeader(header => header["enc"] = "A128GCM"),
            ChangeHeader(header => header["zip"] = "DEF"), ChangeHeader(header => header["epk"] = null), ChangeHeader(header => header["epk"]!["x"] = null),
        ];
        foreach (var other in others) Check(other).ShouldNotBeNull().ShouldNotContain(Secret.Number);
    }

    [Theory]
    [InlineData("""{ "list": [CARD] }""")]
    [InlineData("""{ "nested": [[CARD]] }""")]
    [InlineData("""{ "named": { "a": CARD } }""")]
    [InlineData("""{ "gaps": [null, CARD] }""")]
    [InlineData("""{ "spare": CARD }""")]
    public void Items_and_optional_fields_must_be_sealed_too(string input)
    {
        var schema = PayloadSchema.Of(typeof(Wallet));
        string? Check(string card) => schema.FindViolation(Encoding.UTF8.GetBytes(input.Replace("CARD", card)));

        Check($"\"{SealedByJose}\"").ShouldBeNull();
        Check($"\"{Secret.Number}\"").ShouldNotBeNull().ShouldContain("not sealed");
        (Check("null") is null).ShouldBe(input.Contains("gaps") || input.Contains("spare"));
    }

    [Fact]
    public void Wrong_keys_stop_the_start_and_are_not_printed()
    {
        using var larger = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP384);
        (string Setting, string Key, string Advice)[] mistakes =
        [
            ("Seal:PrivateKeys:0", Billing.PublicKey, "is a public key"),
            ("Seal:PublicKeys:billing", Billing.PrivateKey, "is a private key"),
            ("Seal:PrivateKeys:0", Billing.PrivateKey[..^8], "agentnet seal keys"),
            ("Seal:PublicKeys:billing", "billing.pem", "agentnet seal keys"),
            ("Seal:PublicKeys:billing", Convert.ToBase64String(larger.ExportSubjectPublicKeyInfo()), "P-256"),
        ];
        foreach (var (setting, key, advice) in mistakes)
        {
            var refused = Should.Throw<AgentNetException>(() => ReadOptions((setting, key)));
            refused.Code.ShouldBe("invalid-setting");
            refused.Message.ShouldContain(advice);
            refused.Message.ShouldNotContain(key);
        }
    }

    private static Sealer Create(params (string Key, string Value)[] settings) => new(ReadOptions(settings));

    private static AgentNetOptions ReadOptions(params (string Key, string Value)[] settings) => AgentNetOptions.Read(
        new ConfigurationBuilder().AddInMemoryCollection(settings.ToDictionary(setting => $"AgentNet:{setting.Key}", string? (setting) => setting.Value)).Build());

    private static string ChangeHeader(Action<JsonNode> change)
    {
        var parts = SealedByJose.Split('.', 2);
        var header = JsonNode.Parse(Base64Url.DecodeFromChars(parts[0]))!;
        change(header);
        return $"{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(header.ToJsonString()))}.{parts[1]}";
    }

    private sealed record Card(string Number);

    private sealed record Charge(Sealed<Card>? Card);

    private sealed record Wallet(
        List<Sealed<Card>>? List = null,
        Sealed<Card>[][]? Nested = null,
        Dictionary<string, Sealed<Card>>? Named = null,
        List<Sealed<Card>?>? Gaps = null,
        Sealed<Card>? Spare = null);
}
