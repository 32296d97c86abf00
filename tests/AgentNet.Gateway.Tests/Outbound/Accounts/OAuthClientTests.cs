using System.Text.Json.Nodes;
using AgentNet.Gateway.Connections;
using AgentNet.Gateway.Outbound.Accounts;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Storage;
using Duende.IdentityModel.Client;
using Microsoft.AspNetCore.WebUtilities;
using static AgentNet.Gateway.Tests.Accounts.StandInProvider;

namespace AgentNet.Gateway.Tests.Accounts;

/// <summary>Each test has its own provider, and uses only the store of the node. A new client stands for another node, or for a restart.</summary>
public sealed class OAuthClientTests(AccountNode node) : IClassFixture<AccountNode>, IAsyncLifetime
{
    private static readonly HttpClient Browser = new(new SocketsHttpHandler { AllowAutoRedirect = false });

    private readonly string _name = $"tickets{Guid.NewGuid():N}";
    private readonly LogLines _log = new();
    private readonly AgentNetOptions _options = new() { Defaults = "0.3" };
    private readonly ConnectionOptions _settings = new() { ClientId = "shop", ClientSecret = Secret, RedirectUrl = new Uri("https://shop.test/callback") };
    private StandInProvider _provider = null!;

    private string Url => _provider.Url;

    private Dictionary<string, string> Asked => _provider.RequestsTo("/authorize")[^1].Fields;

    public async Task InitializeAsync()
    {
        _provider = await StartAsync();
        _settings.Url = new Uri($"{Url}/mcp");
    }

    public async Task DisposeAsync() => await _provider.DisposeAsync();

    [Theory]
    [InlineData("client_secret_post", "auto", "body", "body")]
    [InlineData("client_secret_basic", "auto", "header", "header")]
    [InlineData("client_secret_post client_secret_basic", "auto", "header", "header")]
    [InlineData("client_secret_post client_secret_basic", "auto", "body", "header body")]
    [InlineData("client_secret_post client_secret_basic", "auto", "header+id", "header body header+id")]
    [InlineData("", "auto", "body", "header body")]
    [InlineData("client_secret_basic", "body", "body", "body")]
    [InlineData("client_secret_post", "header", "header", "header")]
    public async Task The_secret_goes_where_the_metadata_or_the_setting_says(string offered, string setting, string accepted, string tried)
    {
        if (offered != "") _provider.Metadata["token_endpoint_auth_methods_supported"] = new JsonArray([.. offered.Split(' ').Select(one => (JsonNode)one)]);
        _provider.Accepts = accepted;
        _settings.ClientSecretIn = Enum.Parse<ClientSecretPlace>(setting, ignoreCase: true);

        var (tokens, details) = await ConsentAsync();
        var refreshed = await CreateClient().RefreshAsync(details, tokens.RefreshToken!);
        await CreateClient().RevokeAsync(details, refreshed!.RefreshToken!);

        _provider.RequestsTo("/token").Select(request => request.Form).ShouldBe([.. tried.Split(' '), accepted]);
        _provider.RequestsTo("/revoke").Single().Form.ShouldBe(accepted);
    }

    [Theory]
    [InlineData(true, 400, """{"error":"invalid_grant"}""")]
    [InlineData(true, 400, """{"error":"interaction_required"}""")]
    [InlineData(true, 200, """{"error":"bad_refresh_token"}""")]
    [InlineData(true, 200, """{"ok":false,"error":"invalid_refresh_token"}""")]
    [InlineData(true, 400, """{"status":"BAD_REFRESH_TOKEN","message":"missing or unknown refresh token"}""")]
    [InlineData(true, 403, """{"error":"unauthorized_client","error_description":"refresh_token is invalid"}""")]
    [InlineData(false, 401, """{"error":"invalid_client","error_description":"The refresh token is invalid for you"}""")]
    [InlineData(false, 401, """{"error":"access_denied","error_description":"Unauthorized"}""")]
    [InlineData(false, 401, """{"error":"unauthorized_client"}""")]
    [InlineData(false, 400, """{"error":"unauthorized_client","error_description":"Invalid grant type refresh_token"}""")]
    [InlineData(false, 400, """{"error":"invalid_request","error_description":"refresh_token is missing"}""")]
    [InlineData(false, 200, """{"ok":false,"error":"bad_client_secret"}""")]
    [InlineData(false, 200, """{"ok":false,"error":"service_unavailable"}""")]
    [InlineData(false, 400, """{"error":"something_new"}""")]
    [InlineData(false, 400, """{"error":{"code":190}}""")]
    [InlineData(false, 503, """{"error":"invalid_grant"}""")]
    [InlineData(false, 200, "<html>")]
    [InlineData(false, 200, "[]")]
    public async Task Only_an_error_that_names_the_grant_ends_it(bool ends, int status, string body)
    {
        var (tokens, details) = await ConsentAsync();
        _provider.Failure = (status, body);

        var refresh = CreateClient().RefreshAsync(details, tokens.RefreshToken!);

        if (ends) (await refresh).ShouldBeNull();
        else await Should.ThrowAsync<HttpRequestException>(refresh);
    }

    [Theory]
    [InlineData("invalid_grant")]
    [InlineData("invalid_client")]
    public async Task The_log_has_the_description_of_an_error_without_secrets(string error)
    {
        var (tokens, details) = await ConsentAsync();
        _provider.Failure = (400, $$"""{"error":"{{error}}","error_description":"AADSTS7000222: $token\n{{Secret}}"}""");

        var failure = await Record.ExceptionAsync(() => CreateClient().RefreshAsync(details, tokens.RefreshToken!));
        await Record.ExceptionAsync(() => ConsentAsync());

        _log.Text.ShouldContain($"HTTP 400 {error}: AADSTS7000222: (hidden) (hidden)");
        _log.Text.ShouldContain($"code of a consent: HTTP 400 {error}: AADSTS7000222");
        $"{failure?.Message}".ShouldNotContain("AADSTS");
    }

    [Fact]
    public async Task A_grant_without_a_refresh_token_warns_once_with_the_remedy()
    {
        var client = CreateClient();
        await ConsentAsync(client);
        _log.Text.ShouldNotContain("no refresh token");

        _provider.IssuesRefreshTokens = false;
        await ConsentAsync(client);
        await ConsentAsync(client);

        _log.Text.Split('\n').Single(line => line.Contains("every 60 minutes")).ShouldContain($"{Url}/authorize?access_type=offline&prompt=consent");
    }

    [Theory]
    [InlineData(ServerMetadataPath, MetadataPath, "", "read offline_access")]
    [InlineData("/.well-known/oauth-protected-resource", "/.well-known/openid-configuration/login", "", "read offline_access")]
    [InlineData("/about", "/login/.well-known/openid-configuration", "realm=\"a, b\", resource_metadata=\"URL/about\", scope=\"x\"", "x offline_access")]
    [InlineData("/about", MetadataPath, "resource_metadata=URL/about", "read offline_access")]
    public async Task A_server_names_its_provider_resource_and_scopes(string serverPath, string providerPath, string challenge, string scopes)
    {
        _provider.Metadata["scopes_supported"] = new JsonArray("read", "admin", "offline_access");
        var (ofServer, ofProvider) = (_provider.ServerMetadata, _provider.Metadata);
        _provider.Documents.Clear();
        _provider.Documents[serverPath] = ofServer;
        _provider.Documents[providerPath] = ofProvider;
        _provider.Challenge = challenge.Replace("URL", Url);

        var (tokens, details) = await ConsentAsync();
        await CreateClient().RefreshAsync(details, tokens.RefreshToken!);

        (Asked["scope"], Asked["resource"]).ShouldBe((scopes, $"{Url}/mcp"));
        _provider.RequestsTo("/token").Select(request => request.Fields["resource"]).ShouldBe([$"{Url}/mcp", $"{Url}/mcp"]);
    }

    [Fact]
    public async Task A_server_without_metadata_of_its_own_may_be_the_provider()
    {
        var metadata = _provider.Metadata;
        metadata["issuer"] = $"{Url}/";
        _provider.Documents.Clear();
        _provider.Documents["/.well-known/oauth-authorization-server"] = metadata;

        await ConsentAsync();

        Asked["resource"].ShouldBe($"{Url}/mcp");
        Asked.ShouldNotContainKey("scope");
    }

    [Theory]
    [InlineData("0.3", null, null)]
    [InlineData("0.4", null, "URL/mcp")]
    [InlineData("0.4", "none", null)]
    [InlineData("0.4", "api://tickets", "api://tickets")]
    public async Task An_authority_from_the_settings_gets_the_resource_with_new_defaults(string defaults, string? setting, string? sent)
    {
        _options.Defaults = defaults;
        _settings.Authority = new Uri($"{Url}/login");
        _settings.Resource = setting;

        await ConsentAsync();

        Asked.GetValueOrDefault("resource").ShouldBe(sent?.Replace("URL", Url));
        _provider.RequestsTo(ServerMetadataPath).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(ServerMetadataPath, "resource", "\"URL/other\"", "is for the resource")]
    [InlineData(ServerMetadataPath, "resource", "\"URL/m\"", "is for the resource")]
    [InlineData(ServerMetadataPath, "resource", "\"https://bank.test/mcp\"", "is for the resource")]
    [InlineData(ServerMetadataPath, "resource", "null", "is for the resource")]
    [InlineData(ServerMetadataPath, "authorization_servers", "[]", "names no provider")]
    [InlineData(ServerMetadataPath, "authorization_servers", "[\"URL/nothing\"]", "publishes no OAuth metadata")]
    [InlineData(ServerMetadataPath, "authorization_servers", "[\"login\"]", "does not use HTTPS")]
    [InlineData(MetadataPath, "issuer", "\"URL/other\"", "names the issuer")]
    [InlineData(MetadataPath, "authorization_endpoint", "\"http://login.test/authorize\"", "does not use HTTPS")]
    [InlineData(MetadataPath, "token_endpoint", "\"http://login.test/token\"", "does not use HTTPS")]
    [InlineData(MetadataPath, "code_challenge_methods_supported", "[\"plain\"]", "PKCE")]
    public async Task Discovery_refuses_wrong_metadata_and_remembers_none_of_it(string document, string field, string value, string reason)
    {
        var right = _provider.Documents[document][field]!.DeepClone();
        _provider.Documents[document][field] = JsonNode.Parse(value.Replace("URL", Url));

        (await Should.ThrowAsync<HttpRequestException>(CreateClient().PrepareConsentAsync([], default))).Message.ShouldContain(reason);

        _provider.Documents[document][field] = right;
        await ConsentAsync();
    }

    [Fact]
    public async Task The_settings_can_name_an_issuer_that_differs_from_the_address_of_its_metadata()
    {
        _provider.Metadata["issuer"] = $"{Url}/other";
        (await Should.ThrowAsync<HttpRequestException>(() => ConsentAsync())).Message.ShouldContain($"set Connections:{_name}:Issuer");

        _settings.Issuer = new Uri($"{Url}/other");

        (await ConsentAsync(issuer: $"{Url}/other")).Tokens.AccessToken.ShouldNotBeNull();
        (await Should.ThrowAsync<HttpRequestException>(() => ConsentAsync(issuer: $"{Url}/login"))).Message.ShouldContain("has returned from the issuer");
    }

    [Fact]
    public async Task A_server_cannot_name_another_private_host()
    {
        var issuer = $"{Url.Replace("127.0.0.1", "localhost")}/login";
        _provider.ServerMetadata["authorization_servers"] = new JsonArray(issuer);
        _provider.Metadata["issuer"] = issuer;

        (await Should.ThrowAsync<HttpRequestException>(() => ConsentAsync())).Message.ShouldContain("AgentNet:PrivateHosts");

        _provider.RequestsTo(MetadataPath).ShouldBeEmpty();
        _options.PrivateHosts = ["localhost"];
        await ConsentAsync();
    }

    [Fact]
    public async Task A_server_cannot_change_its_provider_until_the_settings_name_the_new_one()
    {
        await using var other = await StartAsync();
        var (tokens, details) = await ConsentAsync();
        _provider.ServerMetadata["authorization_servers"] = new JsonArray($"{other.Url}/login");

        (await Should.ThrowAsync<HttpRequestException>(() => ConsentAsync())).Message.ShouldContain($"set Connections:{_name}:Authority");
        (await CreateClient().RefreshAsync(details, tokens.RefreshToken!)).ShouldNotBeNull();
        other.Requests.ShouldBeEmpty();

        var terms = CreateClient().Terms;
        _settings.Authority = new Uri($"{other.Url}/login");
        await ConsentAsync();
        CreateClient().Terms.ShouldNotBe(terms);
    }

    [Fact]
    public async Task A_discovered_provider_cannot_move_its_endpoints_to_another_origin()
    {
        await using var other = await StartAsync();
        var (tokens, details) = await ConsentAsync();
        _provider.Metadata["token_endpoint"] = $"{other.Url}/token";
        _provider.Metadata["revocation_endpoint"] = $"{other.Url}/revoke";

        await Should.ThrowAsync<HttpRequestException>(() => ConsentAsync());
        await Should.ThrowAsync<HttpRequestException>(CreateClient().RefreshAsync(details, tokens.RefreshToken!));
        await Should.ThrowAsync<HttpRequestException>(CreateClient().RevokeAsync(details, tokens.RefreshToken!));

        other.Requests.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(null)]
    [InlineData("https://other.test")]
    public async Task A_code_from_another_issuer_is_not_redeemed(string? issuer)
    {
        _provider.Metadata["authorization_response_iss_parameter_supported"] = true;

        await Should.ThrowAsync<HttpRequestException>(() => ConsentAsync(issuer: issuer));

        _provider.RequestsTo("/token").ShouldBeEmpty();
        await ConsentAsync(issuer: $"{Url}/login");
    }

    [Theory]
    [InlineData("none", "none")]
    [InlineData("client_secret_post", "body")]
    public async Task Without_a_client_id_the_node_registers_one_and_replaces_it_when_it_is_lost(string method, string form)
    {
        _settings.ClientId = _settings.ClientSecret = null;
        (await Should.ThrowAsync<HttpRequestException>(() => ConsentAsync())).Message.ShouldContain($"set Connections:{_name}:ClientId");
        _provider.Metadata["registration_endpoint"] = $"{Url}/register";
        _provider.Metadata["token_endpoint_auth_methods_supported"] = new JsonArray("client_secret_basic", method);
        _provider.Accepts = form;
        var client = CreateClient();

        await ConsentAsync(client);
        var (tokens, details) = await ConsentAsync(client);
        var refreshed = await CreateClient().RefreshAsync(details, tokens.RefreshToken!);
        _provider.RequestsTo("/token").ShouldAllBe(request => request.Fields["client_id"] == "client1");

        _provider.Failure = (401, """{"error":"invalid_client"}""");
        (await client.RefreshAsync(details, refreshed!.RefreshToken!)).ShouldBeNull();
        _provider.Failure = null;
        await ConsentAsync(client);
        Asked["client_id"].ShouldBe("client2");
    }

    private OAuthClient CreateClient() =>
        new(_name, _settings, _options, node.Get<ConnectionStore>(), new PrivateNetworkGuard(_options), TimeProvider.System, _log);

    private async Task<(TokenResponse Tokens, GrantDetails Details)> ConsentAsync(OAuthClient? client = null, string? issuer = null)
    {
        client ??= CreateClient();
        var (details, verifier) = (await client.PrepareConsentAsync([], default), new string('v', 43));
        using var back = await Browser.GetAsync(new Uri(await client.CreateAuthorizeUrlAsync(details, "state", verifier)));
        var code = $"{QueryHelpers.ParseQuery(back.Headers.Location!.Query)["code"]}";
        return (await client.RedeemAsync(details, code, verifier, issuer)).ShouldNotBeNull();
    }
}
