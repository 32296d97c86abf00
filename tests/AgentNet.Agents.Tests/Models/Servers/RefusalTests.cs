using AgentNet.AI.Metering;
using AgentNet.Models.Requests;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models.Servers;

public sealed class RefusalTests
{
    [Theory]
    [InlineData("NoCredit", 429, """{"error":{"message":"You exceeded your current quota.","type":"insufficient_quota","code":"insufficient_quota"}}""")]
    [InlineData("NoCredit", 400, """{"type":"error","error":{"type":"invalid_request_error","message":"Your credit balance is too low to access the API."}}""")]
    [InlineData("NoCredit", 402, "Payment Required")]
    [InlineData("NoCredit", 429, """{"error":{"code":"1113","message":"Insufficient balance or no resource package. Please recharge."}}""")]
    [InlineData("NoCredit", 429, """{"code":"Some resource has been exhausted","error":"Your team has either used all available credits or reached its limit."}""")]
    [InlineData("NoCredit", 429, """[{"error":{"code":429,"message":"Your prepayment credits are depleted.","status":"RESOURCE_EXHAUSTED"}}]""")]
    [InlineData("Filtered", 400, """{"error":{"message":"The response was filtered.","param":"prompt","code":"content_filter","status":400}}""")]
    [InlineData("Filtered", 400, """{"error":{"message":"Content Exists Risk","type":"invalid_request_error"}}""")]
    [InlineData("Filtered", 403, """{"error":{"code":403,"message":"This model requires moderation. Your input was flagged."}}""")]
    [InlineData("TooLong", 429, """{"error":{"message":"Request too large for m on tokens per min (TPM): Limit 30000, Requested 50000.","code":"rate_limit_exceeded"}}""")]
    [InlineData("TooLong", 400, """{"message":"Input is too long for requested model."}""")]
    [InlineData("TooLong", 400, """{"error":{"message":"Please reduce the length of the messages or completion."}}""")]
    [InlineData("TooLong", 413, "<html>Request Entity Too Large</html>")]
    [InlineData("Temporary", 429, """[{"error":{"code":429,"message":"You exceeded your current quota, please check your plan and billing details."}}]""")]
    [InlineData("Temporary", 429, """{"error":{"code":"insufficient_quota","message":"See https://help.example.com/error-code#token-limit"}}""")]
    [InlineData("Temporary", 429, """{"message":"Too many tokens, please wait before trying again."}""")]
    [InlineData("Temporary", 529, """{"type":"error","error":{"type":"overloaded_error","message":"Overloaded"}}""")]
    [InlineData("Temporary", 400, """{"error":{"code":"tool_use_failed","failed_generation":"insufficient funds"}}""")]
    [InlineData("Temporary", 502, "{ \"a\": 1, \"a\": 2 }")]
    [InlineData("Invalid", 500, """{"error":{"code":500,"message":"tools param requires --jinja flag"}}""")]
    [InlineData("Invalid", 422, """{"detail":[{"msg":"Field required","input":"What is a context window?"}]}""")]
    [InlineData("Invalid", 400, "")]
    [InlineData("NoCredit", 429, """{"error":{"code":"1113","message":"请充值"}}""")]
    [InlineData("Filtered", 400, """{"error":{"code":"1301","message":"请修改"}}""")]
    [InlineData("TooLong", 400, """{"error":{"code":1261,"message":"请修改"}}""")]
    [InlineData("Invalid", 400, """{"error":{"message":"Wrong seed.","seed":1261}}""")]
    [InlineData("Invalid", 400, """{"error":{"message":"max_tokens: 100000 > 64000, which is the maximum allowed number of output tokens"}}""")]
    [InlineData("Temporary", 500, """{"error":{"message":"context deadline exceeded"}}""")]
    public void A_refusal_is_sorted_by_its_words(string kind, int status, string body) => $"{Refusal.Of(status, body).Kind}".ShouldBe(kind);

    [Theory]
    [InlineData("prompt too long; exceeded max context length by 1190 tokens", null)]
    [InlineData("The input (9000 tokens) is longer than the model's context length (8192 tokens).", 8192)]
    [InlineData("This model's maximum context length is 128,000 tokens.", null)]
    [InlineData("The length of all messages is too long.", null)]
    [InlineData("prompt token count of 9000 exceeds the limit of 8192", null)]
    [InlineData("Range of input length should be [1, 30720]", 30720)]
    [InlineData("输入内容超长", null)]
    [InlineData("""Input is too long. Details: {"trace":"1"}""", null)]
    public void A_full_context_has_many_wordings(string message, int? size)
    {
        var refusal = Refusal.Of(400, message);

        (refusal.Kind, refusal.ContextTokens).ShouldBe((RefusalKind.TooLong, size));
    }

    [Theory]
    [InlineData("key", 400, """{"code":"invalid-argument","error":"Incorrect API key provided."}""")]
    [InlineData("key", 403, "Forbidden")]
    [InlineData("model", 400, """{"error":{"message":"The model `old` has been decommissioned."}}""")]
    [InlineData("model", 400, """{"message":"Invalid model: old"}""")]
    [InlineData("model", 403, """{"error":{"code":"model_not_found"}}""")]
    [InlineData("model", 410, "Gone")]
    [InlineData("", 404, """{"error":{"message":"No endpoints found that support image input"}}""")]
    [InlineData("", 404, """{"error":{"message":"Not found.","param":"input"}}""")]
    [InlineData("", 400, """{"error":{"message":"This model does not support the effort 'xhigh'."}}""")]
    [InlineData("", 503, "Model not found yet")]
    public void A_wrong_key_and_a_retired_model_are_told_from_a_bad_request(string expected, int status, string body) =>
        (Refusal.Of(status, body) switch { { IsAboutKey: true } => "key", { IsAboutModel: true } => "model", _ => "" }).ShouldBe(expected);

    [Theory]
    [InlineData("https://eu.api.openai.com/v1", "openai")]
    [InlineData("https://generativelanguage.googleapis.com/v1beta/openai", "gcp.gemini")]
    [InlineData("https://notopenrouter.ai/v1", null)]
    public void A_provider_is_known_by_its_host(string endpoint, string? name) => (Provider.Of(new Uri(endpoint))?.Name).ShouldBe(name);

    [Fact]
    public async Task An_account_without_credit_is_asked_once_even_if_the_server_names_a_time()
    {
        foreach (var seconds in (string[])["0", "20"])
        {
            var server = new FakeServer(_ =>
            {
                var refusal = FakeServer.Refuse("No credit is left.", code: "insufficient_quota", status: 429);
                refusal.Headers.Add("Retry-After", seconds);
                return refusal;
            });

            var error = await Should.ThrowAsync<Exception>(() => server.CreateClient().GetStreamingResponseAsync("Hi").ToChatResponseAsync());

            ModelFailure.Of(error).ShouldBeOfType<PermanentTaskException>().Message.ShouldContain("no credit left (code insufficient_quota)");
            server.Requests.ShouldHaveSingleItem();
        }
    }

    [Fact]
    public void Gemini_names_the_time_to_wait_in_the_body() =>
        Refusal.Of(429, """[{"error":{"code":429,"details":[{"retryDelay": "20.5s"}]}}]""").Wait.ShouldBe(TimeSpan.FromSeconds(20.5));

    [Theory]
    [InlineData("unsupported_value", "messages[0].role", "HTTP 400 (code unsupported_value, param messages[0].role)")]
    [InlineData("sk-secret", "My password is swordfish", "HTTP 400 (code invalid_request_error)")]
    public async Task The_error_shows_code_and_param_if_they_are_names(string code, string param, string expected)
    {
        using var client = new FakeServer(_ => FakeServer.Refuse("swordfish", param, code)).CreateClient();

        ModelFailure.Describe(await Should.ThrowAsync<Exception>(() => client.GetResponseAsync("Hi"))).ShouldEndWith(expected);
    }
}
