using AgentNet.Messages;
using Google.GenAI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>An agent with Google's own client, which the program has added.</summary>
public sealed class GeminiErrorsAndCostsTests : IAsyncLifetime
{
    private readonly ModelServer _gemini = new("models/{method}");
    private readonly ModelNode _node;

    public GeminiErrorsAndCostsTests() => _node = new ModelNode
    {
        Configure = builder =>
        {
            var google = new Client(vertexAI: false, apiKey: "none", httpOptions: new() { BaseUrl = _gemini.Url[..^"/v1".Length], ApiVersion = "v1" });
            builder.Services.AddKeyedSingleton("gemini", google.AsIChatClient("flash"));
            builder.Configuration["Models:gemini:OutputPrice"] = "1000";
            builder.Configuration["Models:gemini:WebSearchPrice"] = "2";
            builder.Configuration["Agents:gemini:Model"] = "gemini";
        },
    };

    public Task InitializeAsync() => _node.InitializeAsync();

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        await _gemini.DisposeAsync();
    }

    [Fact]
    public async Task Final_errors_are_understood_and_not_retried()
    {
        (int Status, string Body, string Expected)[] errors =
        [
            (400, Error("API key not valid."), "does not accept the key (code INVALID_ARGUMENT)"),
            (400, Error("The input token count (9000) exceeds the maximum number of tokens allowed (8192)."), "too long"),
            (404, Error("models/flash is not found for API version v1."), "may be retired"),
            (429, Error("Your prepayment credits are depleted."), "no credit"),
            (200, """data: {"promptFeedback":{"blockReason":"PROHIBITED_CONTENT"}}""" + "\n\n", "content filter"),
            (200, """data: {"candidates":[{"finishReason":"SAFETY"}]}""" + "\n\n", "content filter"),
        ];
        foreach (var (status, body, expected) in errors)
        {
            _gemini.Answer(ModelServer.Reply(status, body));

            (await _node.RunAsync("Hi", "gemini")).Problem.Message.ShouldContain(expected);

            _gemini.RequestCount.ShouldBe(1);
        }

        static string Error(string message) => $$$"""{"error":{"message":"{{{message}}}","status":"INVALID_ARGUMENT","details":[{"domain":"example"}]}}""";
    }

    [Fact]
    public async Task Thinking_the_results_of_tools_and_each_query_are_counted()
    {
        const string answer = """
            {"candidates":[{"content":{"role":"model","parts":[{"text":"Fine."}]},"finishReason":"STOP","groundingMetadata":{"webSearchQueries":["a","b"]}}],
            "promptFeedback":{"safetyRatings":[]},
            "usageMetadata":{"promptTokenCount":100,"toolUsePromptTokenCount":50,"candidatesTokenCount":700,"thoughtsTokenCount":300,"totalTokenCount":1150}}
            """;
        _gemini.Answer(ModelServer.Reply(200, $"data: {answer.ReplaceLineEndings("")}\n\n"));
        var task = new TaskRequest { Id = "priced", Capability = "gemini", Input = Payload.FromObject("Hi") };

        (await _node.Tasks.RunAsync(task)).Problem.ShouldBeNull();

        (await _node.Tasks.GetAsync(task.Id)).Usage.ShouldBe(new Usage { InputTokens = 150, OutputTokens = 1000, ReasoningTokens = 300, Cost = 5 });
    }
}
