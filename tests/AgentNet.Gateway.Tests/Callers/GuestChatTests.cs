using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Callers;

[NotUnder(Profile.Tenant, "Guests have no tenant.")]
public sealed class GuestChatTests(GuestChatTests.Node node) : IClassFixture<GuestChatTests.Node>
{
    [Fact]
    public async Task Each_guest_has_their_own_threads()
    {
        using var ada = new HttpClient();
        using var bob = new HttpClient();
        (await SayAsync(ada, "I am Ada")).ShouldContain("Hello, guest");
        await SayAsync(bob, "I am Bob");

        var threads = await ada.GetStringAsync($"{node.Url}/open/threads");
        threads.ShouldContain("I am Ada");
        (await ada.GetStringAsync($"{node.Url}/open/threads/t1")).ShouldNotContain("I am Bob");
        (await bob.GetStringAsync($"{node.Url}/open/threads")).ShouldContain("I am Bob");
        (await ada.GetAsync($"{node.Url}/chat/threads")).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Theory]
    [InlineData("Authorization", "Bearer expired", HttpStatusCode.Unauthorized)]
    [InlineData("Origin", "https://other.example", HttpStatusCode.Forbidden)]
    public async Task A_bad_credential_or_another_site_makes_no_guest(string header, string value, HttpStatusCode status)
    {
        using var http = new HttpClient { DefaultRequestHeaders = { { header, value } } };
        (await Should.ThrowAsync<HttpRequestException>(SayAsync(http, "Hi"))).StatusCode.ShouldBe(status);
    }

    [Fact]
    public async Task The_AG_UI_client_for_dotnet_needs_no_message_id_and_learns_of_its_ignored_system_message()
    {
        using var http = new HttpClient();
        object[] messages = [new { role = "system", content = "Record 7" }, new { role = "user", content = "Hi" }];
        using var response = await http.PostAsJsonAsync($"{node.Url}/open/ag-ui", new { threadId = "t1", runId = "r1", messages });

        var events = await response.Content.ReadAsStringAsync();
        events.ShouldContain("Hello, guest");
        events.ShouldNotContain("CUSTOM");
        response.Headers.GetValues("AgentNet-Ignored").ShouldBe(["system"]);
    }

    private async Task<string> SayAsync(HttpClient http, string content)
    {
        var run = new { threadId = "t1", runId = "r1", messages = new[] { new { id = "m1", role = "user", content } } };
        using var response = await http.PostAsJsonAsync($"{node.Url}/open/ag-ui", run);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    public sealed class Node : CallerNode
    {
        protected override void Configure(AgentNetBuilder net) =>
            net.AddAgent("greeter", "greet", (string text, TaskContext context) => $"Hello, {context.Person}");

        protected override IHost Build()
        {
            var app = (WebApplication)base.Build();
            app.MapAgentChat("/open", "greeter", chat =>
            {
                chat.AllowGuests = true;
                chat.SendCustomEvents = false;
            });
            return app;
        }
    }
}
