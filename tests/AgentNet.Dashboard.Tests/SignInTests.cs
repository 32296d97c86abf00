using System.Net;
using AgentNet.Dashboard.Access;
using AgentNet.Gateway;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;

namespace AgentNet.Dashboard.Tests;

[Trait("Suite", "Smoke")]
public sealed class SignInTests(GuardedNode node) : IClassFixture<GuardedNode>
{
    [Fact]
    public async Task Whoever_has_not_signed_in_is_sent_there_and_back()
    {
        using var browser = node.OpenBrowser();

        (await LocationAsync(browser, "tasks/42?tab=result")).ShouldBe("/dashboard/sign-in?next=tasks%2F42%3Ftab%3Dresult");
        (await browser.GetStringAsync("sign-in?next=tasks%2F42")).ShouldContain("value=\"tasks/42\"");
        (await SignInAsync(browser, GuardedNode.Key, next: "tasks/42")).ShouldBe("/dashboard/tasks/42");
        (await browser.GetAsync("tasks/42")).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task The_way_back_may_lead_to_any_name()
    {
        using var browser = node.OpenBrowser();
        var signIn = await LocationAsync(browser, "conversations/writer@Jörg");
        var next = Uri.UnescapeDataString(signIn.Split("next=")[1]);

        (await SignInAsync(browser, GuardedNode.Key, next)).ShouldBe("/dashboard/conversations/writer@J%C3%B6rg");
    }

    [Fact]
    public async Task A_page_that_does_not_exist_finds_its_styles_and_links()
    {
        using var browser = node.OpenBrowser();
        await SignInAsync(browser, GuardedNode.Key);

        var answer = await browser.GetAsync("no/such/page");

        answer.StatusCode.ShouldBe(HttpStatusCode.NotFound);
        (await answer.Content.ReadAsStringAsync()).ShouldContain("<base href=\"../../\"");
    }

    [Theory]
    [InlineData("agents")]
    [InlineData("sign-in")]
    public async Task The_host_finds_the_request_afterwards_as_it_was(string page)
    {
        using var browser = node.OpenBrowser();

        await browser.GetAsync(page);

        node.LastPath.ShouldBe($"/dashboard/{page}");
    }

    [Fact]
    public async Task A_wrong_key_does_not_sign_in()
    {
        using var browser = node.OpenBrowser();

        (await SignInAsync(browser, "wrong-key")).ShouldBe("/dashboard/sign-in?refused=key");
        (await LocationAsync(browser, "./")).ShouldBe("/dashboard/sign-in?next=");
    }

    [Fact]
    public async Task Failed_sign_ins_are_in_the_audit_log_which_only_operators_read()
    {
        using var browser = node.OpenBrowser();
        await SignInAsync(browser, "wrong-key");

        using var client = new HttpClient { BaseAddress = new Uri(node.Url), DefaultRequestHeaders = { Authorization = new("Bearer", GuardedNode.Key) } };
        (await client.GetStringAsync("/v1/audit?action=dashboard&outcome=sign-in-required")).ShouldContain("\"client\":\"127.0.0.1\"");
        client.DefaultRequestHeaders.Authorization = new("Bearer", GuardedNode.ReadOnlyKey);
        (await client.GetAsync("/v1/audit")).StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Fact]
    public async Task A_client_of_a_tenant_cannot_see_the_whole_network()
    {
        using var browser = node.OpenBrowser();

        (await SignInAsync(browser, GuardedNode.TenantKey)).ShouldBe("/dashboard/sign-in?refused=tenant");
        (await browser.GetStringAsync("sign-in?refused=tenant")).ShouldContain("this key belongs to a tenant");
        browser.DefaultRequestHeaders.Authorization = new("Bearer", GuardedNode.TenantKey);
        (await LocationAsync(browser, "tasks")).ShouldBe("/dashboard/sign-in?next=tasks");
    }

    [Fact]
    public async Task A_link_signs_in_once()
    {
        using var first = node.OpenBrowser();
        using var second = node.OpenBrowser();
        var link = SignInLink.Create(new Uri(node.Url), GuardedNode.ReadOnlyKey).ToString();

        (await LocationAsync(first, link)).ShouldBe("/dashboard/");
        (await first.GetAsync("./")).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await LocationAsync(second, link)).ShouldBe("/dashboard/sign-in?refused=code");
        (await LocationAsync(second, SignInLink.Create(new Uri(node.Url), "wrong-key").ToString())).ShouldBe("/dashboard/sign-in?refused=code");
    }

    [Fact]
    public async Task After_signing_out_a_key_is_needed_again()
    {
        using var browser = node.OpenBrowser();
        await SignInAsync(browser, GuardedNode.Key);
        (await browser.GetAsync("tasks")).StatusCode.ShouldBe(HttpStatusCode.OK);

        (await browser.PostAsync("sign-out", null)).StatusCode.ShouldBe(HttpStatusCode.Redirect);

        (await LocationAsync(browser, "tasks")).ShouldBe("/dashboard/sign-in?next=tasks");
    }

    [Theory]
    [InlineData("http", "agentnet=", "; samesite=lax; httponly")]
    [InlineData("https", "__Host-agentnet=", "; secure; samesite=lax; httponly")]
    public void Scripts_and_other_hosts_cannot_use_the_cookie(string scheme, string name, string limits)
    {
        var http = new DefaultHttpContext { Request = { Scheme = scheme } };

        new Session(new EphemeralDataProtectionProvider(), new GatewayOptions()).Begin(http, GuardedNode.Key);

        var cookie = $"{http.Response.Headers.SetCookie}";
        cookie.ShouldStartWith(name);
        cookie.ShouldEndWith($"; path=/{limits}");
    }

    [Theory]
    [InlineData("sign-in")]
    [InlineData("files/dashboard.js")]
    public async Task Browsers_run_no_scripts_within_a_page(string page)
    {
        using var browser = node.OpenBrowser();

        var headers = (await browser.GetAsync(page)).Headers;

        headers.GetValues("Content-Security-Policy").ShouldContain(policy => policy.StartsWith("default-src 'self'; style-src") && policy.Contains("frame-ancestors 'self'"));
        headers.GetValues("X-Content-Type-Options").ShouldBe(["nosniff"]);
    }

    [Fact]
    public async Task A_page_of_another_server_on_this_machine_cannot_use_the_session()
    {
        using var browser = node.OpenBrowser();
        await SignInAsync(browser, GuardedNode.Key);

        var request = new HttpRequestMessage(HttpMethod.Get, "_blazor") { Headers = { { "Origin", "http://127.0.0.1:1" } } };
        (await browser.SendAsync(request)).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
    }

    private static async Task<string> SignInAsync(HttpClient browser, string key, string next = "")
    {
        var answer = await browser.PostAsync("sign-in", new FormUrlEncodedContent(new Dictionary<string, string> { ["key"] = key, ["next"] = next }));
        return new Uri(answer.RequestMessage!.RequestUri!, answer.Headers.Location!).PathAndQuery;
    }

    private static async Task<string> LocationAsync(HttpClient browser, string address)
    {
        var answer = await browser.GetAsync(address);
        return new Uri(answer.RequestMessage!.RequestUri!, answer.Headers.Location!).PathAndQuery;
    }
}
