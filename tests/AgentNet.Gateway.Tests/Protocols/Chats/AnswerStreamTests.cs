using System.Text;
using AgentNet.AI.Exchanges;
using AgentNet.Gateway.Protocols.Chats;
using Microsoft.AspNetCore.Http;

namespace AgentNet.Gateway.Tests.Chats;

[Collection(nameof(ChatApplication))]
public sealed class AnswerStreamTests(ChatApplication app)
{
    [Theory]
    [InlineData(ChatPage.AgUi, "RUN_ERROR")]
    [InlineData(ChatPage.AiSdk, "errorText")]
    [InlineData(ChatPage.OpenAI, "server_error")]
    public async Task A_stream_that_cannot_read_on_ends_with_an_error_and_only_the_log_has_the_exception(string protocol, string error)
    {
        var view = new ExchangeView(ChatPage.NewKey(), "", new AgentChatOptions());
        IAnswerEncoder encoder = protocol switch
        {
            ChatPage.AgUi => new AgUiEncoder(view, "thread", "run", []),
            ChatPage.AiSdk => new AiSdkEncoder(view, 7, new Dictionary<string, bool>()),
            _ => new OpenAIEncoder(view, "support", DateTimeOffset.UnixEpoch, includesUsage: false),
        };
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { RequestServices = app.Services, Response = { Body = body } };

        await new AnswerStream(new AnswerRun(view, _ => BreakAsync()), encoder).ExecuteAsync(http);

        var result = new ChatResult(200, Encoding.UTF8.GetString(body.ToArray()), null);
        result.Text.ShouldBe("Half");
        result.Events[^1].ToJsonString().ShouldContain(error);
        result.Body.ShouldContain("stream-interrupted");
        result.Body.ShouldNotContain(DeskModel.Secret);
        app.Log.Text.Split('\n').ShouldContain(line => line.Contains(view.Id) && line.Contains(DeskModel.Secret));
    }

    private static async IAsyncEnumerable<ExchangeUpdate> BreakAsync()
    {
        yield return new ExchangeUpdate.StepStarted("step");
        yield return new ExchangeUpdate.TextAdded("Half");
        await Task.FromException(new InvalidOperationException(DeskModel.Secret));
    }
}
