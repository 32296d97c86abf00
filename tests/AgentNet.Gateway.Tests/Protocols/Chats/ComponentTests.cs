using System.Net;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>How the files of the web component are served. tests/Browser uses the component itself.</summary>
[Collection(nameof(ChatApplication))]
public sealed class ComponentTests(ChatApplication app)
{
    [Theory]
    [InlineData("/chat", "agent-chat.js", "text/javascript")]
    [InlineData("/shops/north/clerk", "agent-chat.css", "text/css")]
    [InlineData("/chat", "marked-license.txt", "text/plain")]
    [InlineData("/open", "agent-chat.js", "text/javascript")]
    public async Task A_file_needs_no_sign_in_and_is_sent_only_once(string prefix, string file, string type)
    {
        var page = app.Open(prefix) with { User = null };

        using var first = await page.SendAsync(HttpMethod.Get, $"component/{file}");
        page.Headers["If-None-Match"] = $"{first.Headers.ETag}";
        using var second = await page.SendAsync(HttpMethod.Get, $"component/{file}");

        (first.StatusCode, first.Content.Headers.ContentType?.MediaType).ShouldBe((HttpStatusCode.OK, type));
        second.StatusCode.ShouldBe(HttpStatusCode.NotModified);
    }

    [Fact]
    public async Task The_application_keeps_its_own_route_in_the_same_folder() =>
        (await app.Open("/open").CallAsync(HttpMethod.Get, "component/cart")).Body.ShouldBe("The application's cart");

    [Fact]
    public async Task An_unknown_file_is_not_found() => (await app.Open().CallAsync(HttpMethod.Get, "component/other.js")).Status.ShouldBe(404);
}
