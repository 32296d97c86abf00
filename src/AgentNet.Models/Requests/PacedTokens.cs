using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>
/// Joins the tokens of a busy node, since each piece passes all layers between the model and its reader. It reads less
/// often, so the tokens gather in the connection and wake no thread.
/// </summary>
internal sealed class PacedTokens(IChatClient model, TokenPace pace, TimeProvider clock) : DelegatingChatClient(model)
{
    // After a delay in which no tokens have gathered, so many pieces pass without one.
    private const int PiecesAfterMiss = 20;

    // A shorter read may have waited for a thread, with more tokens behind it.
    private static readonly TimeSpan MinWaitForModel = TimeSpan.FromMilliseconds(1);

    private static readonly AsyncLocal<bool> IsRequested = new();

    private bool IsOnRequest { get; init; }

    /// <summary>Wraps a client, unless it has this layer already.</summary>
    public static IChatClient Over(IChatClient model) =>
        model.GetService<PacedTokens>() is null ? new PacedTokens(model, TokenPace.OfProcess, TimeProvider.System) : model;

    /// <summary>Wraps the client of a configured model below its other layers. The program's own code also uses that client, and gets each token.</summary>
    public static IChatClient OnRequest(IChatClient model, TokenPace pace, TimeProvider clock) => new PacedTokens(model, pace, clock) { IsOnRequest = true };

    /// <summary>Turns such a layer on for the streams that the calling method begins.</summary>
    public static void Request() => IsRequested.Value = true;

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) => IsOnRequest && !IsRequested.Value
        ? base.GetStreamingResponseAsync(messages, options, cancellationToken)
        : JoinAsync(messages, options, cancellationToken);

    private async IAsyncEnumerable<ChatResponseUpdate> JoinAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var updates = base.GetStreamingResponseAsync(messages, options, end.Token).GetAsyncEnumerator(end.Token);
        var piece = new Piece();
        ValueTask<bool>? reading = null;
        long? sentAt = null;
        var undelayed = 0;
        var wasShortened = false;
        pace.AddStreams(1);
        try
        {
            while (true)
            {
                var next = updates.MoveNextAsync();
                var isReady = next.IsCompletedSuccessfully;
                if (!isReady && !piece.IsEmpty)
                {
                    undelayed = piece.Count == 1 && !wasShortened ? PiecesAfterMiss : 0;
                    sentAt = clock.GetTimestamp();
                    reading = next;
                    yield return piece.Take();
                    reading = null;
                }

                var began = clock.GetTimestamp();
                if (!await next) break;

                var update = updates.Current;
                if (piece.TryJoin(update)) continue;
                if (!piece.IsEmpty) yield return piece.Take();

                var isText = Piece.TextOf(update) is not null;
                var delay = isText && sentAt is { } last ? pace.Period - clock.GetElapsedTime(last) : TimeSpan.Zero;
                if (delay > TimeSpan.Zero && !isReady && clock.GetElapsedTime(began) >= MinWaitForModel && undelayed-- <= 0)
                {
                    piece.Begin(update);
                    var aligned = pace.Align(delay, clock);
                    wasShortened = aligned < delay / 2;
                    await Task.Delay(aligned, clock, cancellationToken);
                    continue;
                }

                if (isText) sentAt = clock.GetTimestamp();
                yield return update;
            }

            if (!piece.IsEmpty) yield return piece.Take();
        }
        finally
        {
            pace.AddStreams(-1);

            // An enumerator cannot be disposed while it reads.
            if (reading is { } open)
            {
                await end.CancelAsync();
                await ((Task)open.AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Tokens that follow each other in one message.</summary>
    private sealed class Piece
    {
        // A budget cuts an answer off only between two pieces.
        private const int MaxLength = 400;

        private readonly StringBuilder _text = new();
        private ChatResponseUpdate? _first;

        public bool IsEmpty => _first is null;

        public int Count { get; private set; }

        /// <summary>Returns null for an update that has more than a text, which joining would lose.</summary>
        public static string? TextOf(ChatResponseUpdate update) => update switch
        {
            not { FinishReason: null, ContinuationToken: null, AdditionalProperties: null or { Count: 0 } } => null,
            { Contents: not [{ Annotations: null or [], AdditionalProperties: null or { Count: 0 } }] } => null,
            { Contents: [TextContent { Text: not "" } text] } => text.Text,
            { Contents: [TextReasoningContent { Text: not "", ProtectedData: null } reasoning] } => reasoning.Text,
            _ => null,
        };

        public void Begin(ChatResponseUpdate update)
        {
            _first = update;
            _text.Clear().Append(TextOf(update));
            Count = 1;
        }

        public bool TryJoin(ChatResponseUpdate update)
        {
            if (_first is null || TextOf(update) is not { } text || KindOf(update) != KindOf(_first)) return false;
            if (_text.Length + text.Length > MaxLength) return false;

            _text.Append(text);
            Count++;
            return true;
        }

        public ChatResponseUpdate Take()
        {
            var joined = _first!.Clone();
            _first = null;
            if (Count > 1) joined.Contents = [joined.Contents[0] is TextContent ? new TextContent($"{_text}") : new TextReasoningContent($"{_text}")];
            return joined;
        }

        private static (Type, string?, string?, string?, ChatRole?) KindOf(ChatResponseUpdate update) =>
            (update.Contents[0].GetType(), update.ResponseId, update.MessageId, update.AuthorName, update.Role);
    }
}
