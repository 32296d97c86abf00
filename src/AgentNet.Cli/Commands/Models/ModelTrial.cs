using System.Diagnostics;
using System.Globalization;
using AgentNet.AI.Metering;
using AgentNet.Models;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.AI;

namespace AgentNet.Cli.Commands.Models;

/// <summary>Holds a short conversation with a model, through the client and the layers that an agent of a node would use.</summary>
internal sealed class ModelTrial : IDisposable
{
    public static readonly string[] Checks = ["answer", "stream", "tool", "follow-up", "usage"];

    private const string Greeting = "Count from one to ten in words.";
    private const string Order = "4711";
    private const string City = "Lisbon";

    private static readonly ChatOptions WithTool = new()
    {
        Instructions = "You work for a shop. Use your tools, and answer in one sentence.",
        Tools = [AIFunctionFactory.Create((string order) => "", "find_order", "Returns where the order with this number is.").AsDeclarationOnly()],
    };

    private readonly string _name;
    private readonly ModelOptions _model;
    private readonly ServerWatch _server;
    private readonly IChatClient _client;
    private readonly List<ChatMessage> _conversation = [new(ChatRole.User, $"Where is my order {Order}?")];
    private readonly List<ChatResponse> _answers = [];
    private List<FunctionCallContent> _calls = [];
    private bool _isHopeless;

    public ModelTrial(string name, ModelOptions model)
    {
        (_name, _model) = (name, model);
        _server = new ServerWatch(model);
        _client = ModelHosting.CreateClient(name, model, _server);
    }

    /// <summary>The protocol that the server has accepted, or else the setting.</summary>
    public string Protocol => _server.AcceptedPath.Split('/')[^1] switch
    {
        "responses" => "responses",
        "completions" => "chat-completions",
        _ => _model.Protocol,
    };

    private string Entry => $"{ModelOptions.Section}:{_name}";

    public async Task<TrialStep> RunAsync(string check, CancellationToken cancellationToken)
    {
        if (_isHopeless) return new TrialStep(TrialStep.Skipped, check, "it would fail for the same reason");

        _server.Reset();
        var started = Stopwatch.GetTimestamp();
        TrialStep step;
        try
        {
            step = check switch
            {
                "answer" => await AnswerAsync(check, cancellationToken),
                "stream" => await StreamAsync(check, cancellationToken),
                "tool" => await CallToolAsync(check, cancellationToken),
                "follow-up" => await FollowUpAsync(check, cancellationToken),
                _ => CheckUsage(check),
            };
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            step = Explain(check, error);
        }

        return step with { Milliseconds = (long)Stopwatch.GetElapsedTime(started).TotalMilliseconds };
    }

    public void Dispose()
    {
        _client.Dispose();
        _server.Dispose();
    }

    private static string Count(long number, string noun) => string.Create(CultureInfo.InvariantCulture, $"{number:N0} {noun}{(number == 1 ? "" : "s")}");

    /// <summary>Methods and the included agents ask like this.</summary>
    private async Task<TrialStep> AnswerAsync(string check, CancellationToken cancellationToken)
    {
        var answer = await _client.GetResponseAsync(Greeting, cancellationToken: cancellationToken);
        Keep(answer);
        return new TrialStep(TrialStep.Ok, check, $"{Count(answer.Text.Length, "character")} in one piece");
    }

    private async Task<TrialStep> StreamAsync(string check, CancellationToken cancellationToken)
    {
        var (answer, pieces) = await SendAsync([new(ChatRole.User, Greeting)], options: null, cancellationToken);
        return new TrialStep(TrialStep.Ok, check, $"{Count(answer.Text.Length, "character")} in {Count(pieces, "piece")}");
    }

    private async Task<TrialStep> CallToolAsync(string check, CancellationToken cancellationToken)
    {
        var calls = FindCalls(await ContinueAsync(cancellationToken));
        if (calls.Count == 0)
        {
            return new TrialStep(
                TrialStep.Wrong, check, "the model answered without calling the tool",
                "Use a model that supports tools. llama.cpp needs --jinja, and vLLM needs --enable-auto-tool-choice and --tool-call-parser.");
        }

        if (!calls.Exists(call => call.Name == WithTool.Tools![0].Name && call.Arguments?.Values.Any(value => $"{value}".Contains(Order)) == true))
            return new TrialStep(TrialStep.Wrong, check, "the call has a wrong name or arguments", "Use a larger model, or correct the server's parser.");

        _calls = calls;
        return new TrialStep(TrialStep.Ok, check, $"called find_order with {Order}");
    }

    /// <summary>Servers judge the reasoning and the ids of a call both in its own turn and in the next one, by different rules.</summary>
    private async Task<TrialStep> FollowUpAsync(string check, CancellationToken cancellationToken)
    {
        if (_calls.Count == 0) return new TrialStep(TrialStep.Skipped, check, "it needs a tool call");

        _conversation.Add(new ChatMessage(ChatRole.Tool, [.. _calls.Select(call => new FunctionResultContent(call.CallId, $"The order is in {City}."))]));
        var answer = await ContinueAsync(cancellationToken);
        if (FindCalls(answer).Count > 0 || !answer.Text.Contains(City, StringComparison.OrdinalIgnoreCase))
        {
            return new TrialStep(
                TrialStep.Wrong, check, "the answer does not use the result of the tool", "Use a larger model, or correct the server's chat template.");
        }

        _conversation.Add(new ChatMessage(ChatRole.User, "Which city did you name? Use no tool."));
        return (await ContinueAsync(cancellationToken)).Text.Contains(City, StringComparison.OrdinalIgnoreCase)
            ? new TrialStep(TrialStep.Ok, check, "used the result, and remembered it in the next turn")
            : new TrialStep(TrialStep.Warning, check, "used the result, but did not repeat it in the next turn", "Try again, or use a larger model.");
    }

    private TrialStep CheckUsage(string check)
    {
        if (_answers.Count == 0) return new TrialStep(TrialStep.Skipped, check, "it needs an answer");

        var unreported = _answers.Count(answer => answer.Usage is not { InputTokenCount: > 0, OutputTokenCount: > 0 });
        var (input, output) = (_answers.Sum(answer => answer.Usage?.InputTokenCount ?? 0), _answers.Sum(answer => answer.Usage?.OutputTokenCount ?? 0));
        return unreported == 0
            ? new TrialStep(TrialStep.Ok, check, $"{Count(input, "input token")}, {Count(output, "output token")}")
            : new TrialStep(TrialStep.Warning, check, $"{unreported} of {Count(_answers.Count, "answer")} report no tokens", "Costs will be estimates.");
    }

    private static List<FunctionCallContent> FindCalls(ChatResponse answer) =>
        [.. answer.Messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>().Where(call => !call.InformationalOnly)];

    private async Task<ChatResponse> ContinueAsync(CancellationToken cancellationToken)
    {
        var (answer, _) = await SendAsync(_conversation, WithTool, cancellationToken);
        _conversation.AddRange(answer.Messages);
        return answer;
    }

    private async Task<(ChatResponse Answer, int Pieces)> SendAsync(List<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken)
    {
        List<ChatResponseUpdate> updates = [];
        await foreach (var update in new CallIds(AnswerReader.Over(_client)).GetStreamingResponseAsync(messages, options, cancellationToken))
            updates.Add(update);

        // As in a node, since some servers give each word an id of its own.
        foreach (var update in updates) (update.Role, update.MessageId) = (ChatRole.Assistant, $"answer-{_answers.Count}");
        var answer = updates.ToChatResponse();
        Keep(answer);
        return (answer, updates.Count(update => update.Text != ""));
    }

    private void Keep(ChatResponse answer)
    {
        ModelFailure.Check(answer);
        _answers.Add(answer);
    }

    private TrialStep Explain(string check, Exception error)
    {
        var refusal = Refusal.Of(error);
        var isOfAnswer = error is AgentNetException or PermanentTaskException;
        var failure = isOfAnswer ? error : ModelFailure.Of(error);
        var code = (failure as PermanentTaskException)?.Code ?? (failure as AgentNetException)?.Code ?? "model-failed";
        var cause = Refusal.CauseOf(error);
        var isAway = cause is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError,
        };
        var isAboutKey = refusal?.IsAboutKey == true;
        _isHopeless = _answers.Count == 0 && (isAway || isAboutKey || _server.Status is >= 300 and < 400 || refusal?.IsLasting == true);
        var remedy = true switch
        {
            _ when isAway => $"Start the model's server, or correct {Entry}:Endpoint.",
            _ when isAboutKey && ModelHosting.ReadKey(_model) is null =>
                $"{ModelHosting.ShowKeyVariable(_model)} is empty. Set it, or name another variable in {Entry}:ApiKeyVariable.",
            _ when isAboutKey => $"Correct the key in {_model.ApiKeyVariable}. Keys of one region often do not work in another.",
            _ when _server.Status is >= 300 and < 400 => $"The server redirects the request. Set {Entry}:Endpoint to its final address.",
            _ when refusal?.IsAboutModel == true =>
                $"Correct {Entry}:Name. If it is right, check Endpoint and Protocol: OpenAI's protocols mostly need an Endpoint that ends with one /v1, "
                + "and the APIs of Claude and Gemini the Protocol anthropic or gemini.",
            _ when cause is OperationCanceledException or TimeoutException => $"Raise {Entry}:Timeout, which is {_model.Timeout}.",
            _ when refusal?.Kind == RefusalKind.Invalid => FindRemedy(refusal),
            _ => null,
        };
        var found = isOfAnswer || remedy is null ? failure.Message : ModelFailure.Describe(error);
        return new TrialStep(TrialStep.Wrong, check, found, remedy) { Code = code, ServerMessage = isAboutKey ? null : _server.Message };
    }

    private string FindRemedy(Refusal refusal)
    {
        if (_model.ExtraFields.Keys.FirstOrDefault(field => refusal.Param == field || refusal.Mentions(field)) is { } refused)
            return $"Correct or remove {Entry}:ExtraFields:{refused}.";
        if (refusal.Mentions("enable_thinking")) return $"Set {Entry}:ExtraFields:enable_thinking to false.";

        return _model.ReasoningEffort != "default" && refusal.Mentions("reasoning", "thinking", "effort")
            ? $"Change or remove {Entry}:ReasoningEffort."
            : $"Compare {Entry} with the settings in docs/ai/providers.md.";
    }
}
