using System.Net.Http.Json;
using System.Security.Claims;
using System.Text.Json.Nodes;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Tests.Access;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.People;

public sealed class PeopleRoutesTests(PeopleRoutesTests.Shop shop) : IClassFixture<PeopleRoutesTests.Shop>
{
    private const string Page = "https://shop.example.com";

    [Fact]
    public async Task A_signed_in_user_is_the_person_and_has_no_role_of_the_node()
    {
        using var http = await SignInAsync("id=alice&org=acme&role=full");

        (await SendAsync(http)).ShouldBe("acme False alice: hi");
    }

    [Theory]
    [InlineData(null, "401 person-required")]
    [InlineData("org=acme", "401 person-required")]
    [InlineData("id=alice", "403 not-allowed")]
    public async Task A_request_without_a_person_or_a_tenant_is_refused(string? claims, string refusal)
    {
        using var http = await SignInAsync(claims);

        (await SendAsync(http)).ShouldBe(refusal);
    }

    [Theory]
    [InlineData("ag-ui")]
    [InlineData("ai-sdk")]
    [InlineData("openai/v1/chat/completions")]
    public async Task A_chat_without_its_cookie_gets_401_instead_of_the_login_page(string protocol)
    {
        using var http = await SignInAsync(claims: null);

        using var response = await http.PostAsync($"/desk/{protocol}", null);

        ((int)response.StatusCode).ShouldBe(401);
    }

    [Theory]
    [InlineData("Sec-Fetch-Site", "cross-site", false)]
    [InlineData("Sec-Fetch-Site", "same-site", false)]
    [InlineData("Origin", Page, false)]
    [InlineData("Origin", "null", false)]
    [InlineData("Sec-Fetch-Site", "same-origin", true)]
    public async Task Only_pages_of_the_application_can_use_its_cookie(string header, string value, bool isAccepted)
    {
        using var http = await SignInAsync("id=alice&org=acme");

        (await SendAsync(http, (header, value))).ShouldBe(isAccepted ? "acme False alice: hi" : "403 origin-refused");
    }

    [Theory]
    [InlineData("speaker", "X-AgentNet-Person", "bob", " False bob: hi")]
    [InlineData("speaker", "X-OpenWebUI-User-Id", "bob", " False bob: hi")]
    [InlineData("speaker", "X-AgentNet-Person", "", "401 person-required")]
    [InlineData("speaker", "X-Other", "bob", "401 person-required")]
    [InlineData("other", "X-AgentNet-Person", "bob", "403 not-allowed")]
    [InlineData("other", "X-OpenWebUI-User-Id", "bob", "401 person-required")]
    [InlineData("wrong", "X-AgentNet-Person", "bob", "401 person-required")]
    public async Task Only_a_client_that_speaks_for_people_can_name_one(string key, string header, string person, string answer)
    {
        using var http = await SignInAsync(null);

        (await SendAsync(http, ("Authorization", $"Bearer {key}"), (header, person))).ShouldBe(answer);
    }

    [Theory]
    [InlineData("desk", "acme False carol: hi")]
    [InlineData("tester", "403 not-allowed")]
    public async Task A_short_token_is_for_one_person_tenant_and_agent(string agent, string answer)
    {
        using var http = await SignInAsync(null);
        using var tenant = Tenant.Use("acme");
        var token = await shop.Services.GetRequiredService<PersonTokens>().CreateAsync("carol", agent);

        (await SendAsync(http, ("Authorization", $"Bearer {token.Token}"), ("Origin", Page))).ShouldBe(answer);
    }

    [Theory]
    [InlineData("/chat", Page, 204)]
    [InlineData("/staff", Page, 204)]
    [InlineData("/chat", "https://other.example.com", 403)]
    public async Task A_preflight_needs_no_sign_in_and_allows_no_cookies(string path, string origin, int status)
    {
        using var http = await SignInAsync(null);
        using var request = new HttpRequestMessage(HttpMethod.Options, path)
        {
            Headers = { { "Origin", origin }, { "Access-Control-Request-Method", "POST" }, { "Access-Control-Request-Headers", "authorization" } },
        };
        using var answer = await http.SendAsync(request);

        ((int)answer.StatusCode).ShouldBe(status);
        answer.Headers.Contains("Access-Control-Allow-Origin").ShouldBe(origin == Page);
        answer.Headers.Contains("Access-Control-Allow-Credentials").ShouldBeFalse();
    }

    [Fact]
    public async Task The_policy_of_the_application_applies_too()
    {
        using var customer = await SignInAsync("id=alice&org=acme");
        using var staff = await SignInAsync("id=sam&org=acme&role=staff");

        (await customer.PostAsync("/staff", null)).IsSuccessStatusCode.ShouldBeFalse();
        (await (await staff.PostAsync("/staff", null)).Content.ReadFromJsonAsync<string>()).ShouldBe("sam");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_subject_of_a_token_keeps_its_tenant(bool isDefaultScheme)
    {
        using var folder = new TemporaryFolder();
        await using var issuer = await TokenIssuer.StartAsync();
        var builder = TestHost.CreateWebBuilder(folder.Path, ("Gateway:JwtAuthority", issuer.Url), ("Gateway:JwtAudience", "agents"));
        if (isDefaultScheme) builder.Services.AddAuthentication("Bearer");
        await using var app = builder.AddAgentNet().Build();
        app.MapForPeople("/chat").MapPost("", () => $"{Tenant.Current.Name} {CurrentPerson.Id}");
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };

        (await SendAsync(http, ("Authorization", $"Bearer {issuer.Issue("""{"sub":"42","tenant":"acme"}""")}"))).ShouldBe($"acme {issuer.Url}|42");
        (await SendAsync(http, ("Authorization", $"Bearer {issuer.Issue("""{"sub":"42","aud":"other"}""")}"))).ShouldBe("401 sign-in-required");
    }

    private static async Task<string> SendAsync(HttpClient http, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/chat");
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        using var answer = await http.SendAsync(request);
        var body = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
        return answer.IsSuccessStatusCode ? $"{body}" : $"{(int)answer.StatusCode} {body["code"]}";
    }

    private async Task<HttpClient> SignInAsync(string? claims)
    {
        var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = new Uri(shop.Url) };
        if (claims is not null) (await http.GetAsync($"/login?{claims}")).EnsureSuccessStatusCode();
        return http;
    }

    /// <summary>An application with its own login, which does not call MapAgentNet.</summary>
    public sealed class Shop : NodeFixture
    {
        protected override IHost Build()
        {
            var builder = TestHost.CreateWebBuilder(
                DataFolder,
                ("Gateway:UserTenantClaim", "org"),
                ("Gateway:AllowedOrigins:0", Page),
                ("Gateway:Clients:speaker:Key", "speaker"),
                ("Gateway:Clients:speaker:SpeaksForPeople", "true"),
                ("Gateway:Clients:other:Key", "other"));
            builder.Services.AddAuthentication().AddCookie();
            builder.AddAgentNet(net => net.AddAgent<Desk>().AddAgent<TestAgent>());

            var app = builder.Build();
            app.MapForPeople("/chat").MapPost("", async (HttpContext http, TaskClient tasks) =>
            {
                http.User.RequireAgent("desk");
                var request = new TaskRequest { Capability = "help", Agent = "desk@t1", Input = Payload.FromObject("hi") };
                var ended = await tasks.RunAsync(request.SubmittedBy(http.User));
                return $"{Tenant.Current.Name} {http.User.May(Permission.Read)} {await tasks.ReadAsync<string>(ended.Result)}";
            });
            app.MapForPeople("/staff").RequireAuthorization(policy => policy.RequireRole("staff")).MapPost("", () => CurrentPerson.Id);
            app.MapAgentChat("/desk", "desk").RequireAuthorization();
            app.MapGet("/login", (HttpRequest request) => Results.SignIn(new ClaimsPrincipal(new ClaimsIdentity(
                request.Query.Select(claim => new Claim(claim.Key == "id" ? ClaimTypes.NameIdentifier : claim.Key, $"{claim.Value}")),
                "Cookies", "name", "role"))));
            return app;
        }
    }
}
