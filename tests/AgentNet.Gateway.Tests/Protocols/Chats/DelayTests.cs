using System.Net;
using Microsoft.Extensions.AI;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

[NotUnder(Profile.Tenant, "These tests concern the node, and their users have no tenant.")]
public sealed class DelayTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private volatile bool _isDown = true;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Chats_say_that_they_wait_for_a_model_which_operators_see_as_down()
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path, ("AgentNet:Tasks:WaitForModels", "true"), ("AgentNet:Tasks:MaxRetries", "0"));
        HeaderSignIn.AddTo(builder.Services);
        var model = new DeskModel(_folder.Path).AsBuilder().Use((messages, options, next, stop) =>
            _isDown ? throw new HttpRequestException(DeskModel.Secret, null, HttpStatusCode.ServiceUnavailable) : next(messages, options, stop));
        builder.AddAgentNet(net => net.AddAgent(model.BuildAIAgent(name: "support")));
        await using var app = builder.Build();
        app.MapAgentNet();
        app.MapAgentChat("/chat", "support");
        await app.StartNodeAsync();
        await app.UntilReadyAsync();

        List<(StreamReader Stream, string Note)> chats = [];
        foreach (var (protocol, note) in new[] { (AgUi, "\"isDelayed\":true"), (AiSdk, "\"isDelayed\":true"), (ChatPage.OpenAI, "continues by itself") })
        {
            var page = new ChatPage(app.Urls.First(), "/chat", "alice", NewKey());
            var response = await page.SendAsync(HttpMethod.Post, protocol, page.BodyOf("Hello"));
            var stream = new StreamReader(await response.Content.ReadAsStreamAsync());
            await Wait.UntilAsync(() => stream.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1)), line => line!.Contains(note));
            chats.Add((stream, note));
        }

        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        var findings = await Wait.UntilAsync(() => http.GetStringAsync("/v1/findings"), found => found.Contains("model-down"));
        findings.ShouldContain("HTTP 503");
        findings.ShouldNotContain(DeskModel.Secret);
        await Wait.UntilAsync(() => http.GetStringAsync("/metrics"), metrics => metrics.Split('\n').Any(
            line => line.StartsWith("agentnet_model_down{", StringComparison.Ordinal) && line.Contains("model=\"default\"} 1")));
        _isDown = false;

        foreach (var (stream, note) in chats)
        {
            var rest = new ChatResult(200, await stream.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(1)), null);
            rest.Text.ShouldBe("Message 1: Hello");
            rest.Body.ShouldNotContain(note);
            if (note.Contains("isDelayed")) rest.Body.ShouldContain("\"isDelayed\":false");
        }

        await app.StopAsync();
    }
}
