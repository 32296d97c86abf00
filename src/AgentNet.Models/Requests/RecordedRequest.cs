using System.Runtime.CompilerServices;
using System.Text.Json;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;
using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>Hands a request to the model's client, and records its prompt and its failure.</summary>
internal sealed class RecordedRequest(TaskContext context, StoredRequest request, ModelMeter meter, ModelFiles files)
{
    private const string FailedNote = "failed background response";

    private readonly IChatClient _model = Adapt(meter.Route(request.Client.Model), request, context);

    public async IAsyncEnumerable<ChatResponseUpdate> SendAsync(
        IReadOnlyList<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (request.Run.IsStored) await context.Models.Prompts.AddAsync(request.Step, meter.Step, messages, options, files.ToReference);
        PacedTokens.Request();
        await using var answer = ReadAsync(EmptyAnswers.RemoveForwarded(messages), options, cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (await MoveNextAsync()) yield return answer.Current;

        async ValueTask<bool> MoveNextAsync()
        {
            try
            {
                return await answer.MoveNextAsync();
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                context.Models.Prompts.AddFailure(request.Step, (error is PermanentTaskException ? error : ModelFailure.Of(error)).Message, error);
                if (options?.AllowBackgroundResponses == true) context.TaskHistory.AddNote(FailedNote, request.Step);
                throw;
            }
        }
    }

    /// <summary>These layers adapt a request to its provider. The recorded prompt is the same for all providers.</summary>
    private static IChatClient Adapt(IChatClient model, StoredRequest request, TaskContext context)
    {
        model = new CallIds(AnswerReader.Over(PacedTokens.Over(GeminiModel.Over(model))));
        model = ProviderLayer.Current.Over(model, request.Client.Pipeline, context, isOfAddedAgent: true);
        return request.Run.Policy.AnswersTask && context.Exchange?.Input.ResultSchema is not null ? new StructuredOutput(model) : model;
    }

    private IAsyncEnumerable<ChatResponseUpdate> ReadAsync(IReadOnlyList<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken) =>
        !request.IsStreaming && !request.Run.Policy.AnswersTask ? ReadWholeAsync(messages, options, cancellationToken)
        : options is { AllowBackgroundResponses: true, ContinuationToken: null } ? ReadInBackgroundAsync(messages, options, cancellationToken)
        : _model.GetStreamingResponseAsync(messages, options, cancellationToken);

    private async IAsyncEnumerable<ChatResponseUpdate> ReadWholeAsync(
        IReadOnlyList<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var update in ProviderUsage.Split(await _model.GetResponseAsync(messages, options, cancellationToken))) yield return update;
    }

    /// <summary>The provider goes on when the node dies, so the next attempt reads the same response from its first token, unless it has failed.</summary>
    private async IAsyncEnumerable<ChatResponseUpdate> ReadInBackgroundAsync(
        IReadOnlyList<ChatMessage> messages, ChatOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var step = $"{request.Step} continuation";
        var token = await context.Steps.FindAsync(step);
        if (token is not null && !context.TaskHistory.FindNotes(FailedNote).Contains(request.Step))
        {
            messages = [];
            options = options.Clone();
            options.ContinuationToken = ResponseContinuationToken.FromBytes(token.Value.GetBytesFromBase64());
        }

        var isFirst = token is null;
        await foreach (var update in _model.GetStreamingResponseAsync(messages, options, cancellationToken))
        {
            if (isFirst && update is { Contents.Count: 0, ContinuationToken: { } first })
                await context.Steps.SaveAsync(step, JsonSerializer.SerializeToElement(first.ToBytes()));
            isFirst = false;
            yield return update;
        }
    }
}
