using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using AgentNet.AI.Metering;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.AI;
using OpenAI;

namespace AgentNet.Models.Servers;

/// <summary>
/// A model on a server with OpenAI's protocols. It finds the <see cref="RequestStyle"/> that the model accepts, and begins later requests with it.
/// </summary>
internal sealed class OpenAIModel : DelegatingChatClient
{
    private readonly ChatCompletionsProtocol _chat;
    private readonly ResponsesProtocol _responses;
    private readonly bool _isProtocolSet;
    private RequestStyle _accepted;

    public OpenAIModel(OpenAIClient client, ModelOptions model)
        : base(client.GetChatClient(model.Name).AsIChatClient())
    {
        _chat = new ChatCompletionsProtocol(InnerClient, model.Name);
        _responses = new ResponsesProtocol(client, model.Name);
        _isProtocolSet = model.Protocol != "auto";
        _accepted = new RequestStyle { UsesResponses = _isProtocolSet ? model.Protocol == "responses" : ServerDialect.Of(model.Endpoint!).HasResponses };
    }

    public override async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        using var files = new RequestFiles();
        var request = new Request(this, [.. messages.Select(files.Replace)], options);
        var response = await Resend.WholeAsync(() => request.SendAsync(cancellationToken), request.ChangeAsync);
        request.Accept();
        return response;
    }

    public override async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var files = new RequestFiles();
        var request = new Request(this, [.. messages.Select(files.Replace)], options);
        await foreach (var update in Resend.StreamAsync(() => request.StreamAsync(cancellationToken), request.ChangeAsync, cancellationToken))
            yield return update;
        request.Accept();
    }

    /// <summary>One request, which is sent in each style at most once.</summary>
    private sealed class Request
    {
        private readonly OpenAIModel _model;
        private readonly List<ChatMessage> _messages;
        private readonly ChatOptions? _options;
        private readonly bool _needsChat;
        private readonly HashSet<RequestStyle> _tried = [];
        private readonly List<RequestStyle> _untried = [];
        private readonly List<(Exception Error, Refusal Refusal)> _failures = [];
        private RequestStyle _style;

        // Whether chat completions are used only because of this request, although the model has the Responses API.
        private bool _isException;

        public Request(OpenAIModel model, List<ChatMessage> messages, ChatOptions? options)
        {
            _model = model;
            _messages = messages;
            _options = options;
            _needsChat = !model._isProtocolSet && model._chat.IsRequiredBy(messages, options);
            _isException = _needsChat && model._accepted.UsesResponses;
            _style = _isException ? new RequestStyle() : model._accepted;
        }

        public Task<ChatResponse> SendAsync(CancellationToken cancellationToken) => _style.UsesResponses
            ? _model._responses.SendAsync(_messages, _options, _style, cancellationToken)
            : _model._chat.SendAsync(_messages, _options, _style, cancellationToken);

        public IAsyncEnumerable<ChatResponseUpdate> StreamAsync(CancellationToken cancellationToken) => _style.UsesResponses
            ? _model._responses.StreamAsync(_messages, _options, _style, cancellationToken)
            : _model._chat.StreamAsync(_messages, _options, _style, cancellationToken);

        public ValueTask<bool> ChangeAsync(Exception error, Refusal refusal)
        {
            if (refusal.Kind != RefusalKind.Invalid) return new(false);

            // The caller corrects these parts, and so keeps the protocol and the model's reasoning.
            if (refusal.Param == "max_output_tokens" || PromptCache.IsAboutCache(refusal) || CallIds.IsAboutIds(refusal)) return new(false);
            if (StructuredOutput.IsAboutFormat(refusal) && StructuredOutput.IsStrict(_options)) return new(false);

            _isException |= _style.UsesResponses && RequestStyle.IsAboutField(refusal);
            var mayChangeProtocol = !_model._isProtocolSet && !_needsChat;
            var mayDisableReasoning = _options is { Tools.Count: > 0, Reasoning: null or { Effort: null } };
            var origin = _style.UsesResponses ? _model._responses.Origin : _model._chat.Origin;
            var hasAttachments = _messages.Any(message => Attachments.Find(message, origin) is not null);
            _tried.Add(_style);
            _failures.Add((error, refusal));
            _untried.InsertRange(0, _style.FindAlternatives(refusal, mayChangeProtocol, mayDisableReasoning, hasAttachments));
            _untried.RemoveAll(_tried.Contains);

            // The user needs the refusal that is about the request, and not one that only our choice of a style has caused.
            if (_untried.Count == 0) ExceptionDispatchInfo.Throw(_failures.MinBy(one => RankOf(one.Refusal)).Error);

            _style = _untried[0];
            return new(true);

            static int RankOf(Refusal one) => one.Status is 404 or 405 or 501 ? 2 : RequestStyle.IsAboutStyle(one) ? 1 : 0;
        }

        public void Accept()
        {
            // The attachments of other conversations may be fine.
            if (_style.UsesResponses || !_isException) _model._accepted = _style with { OmitsAttachments = false };
        }
    }
}
