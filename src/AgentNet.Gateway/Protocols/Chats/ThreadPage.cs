using AgentNet.AI.Exchanges;
using AgentNet.Exchanges;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>A page of the exchanges of a thread, as a person sees them.</summary>
/// <param name="Positions">Those of all exchanges that were read, of which some may not be shown.</param>
/// <param name="Earlier">The position for the page before this one, if there is one.</param>
internal sealed record ThreadPage(IReadOnlyList<ExchangeView> Exchanges, IReadOnlyList<long> Positions, long? Earlier)
{
    private static readonly TimeSpan FirstPollDelay = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan MaxPollDelay = TimeSpan.FromSeconds(1);

    /// <summary>Changes with the exchanges, their states and their questions, but not while an answer is being written.</summary>
    public string Version => ChatThread.Hash(string.Join('\n', Exchanges.Select(exchange =>
        $"{exchange.Id} {exchange.State} {string.Join(' ', exchange.Questions.Select(question => question.Id).Concat(exchange.WaitsForRoles ?? []))}")));

    public static async Task<ThreadPage> ReadAsync(ChatThread thread, long before, int size)
    {
        var (found, earlier) = await thread.ReadPageAsync(before, size);

        // The person has not asked for an answer that code has begun, so it is nothing to them if that fails before its first word.
        var shown = found.Where(exchange => exchange is not { IsBegunByCode: true, Answer: [], State: ExchangeState.Failed or ExchangeState.Stopped });
        return new ThreadPage(await Task.WhenAll(shown.Select(thread.ShowAsync)), [.. found.Select(exchange => exchange.Position)], earlier);
    }

    /// <summary>Returns when the newest page no longer has this version.</summary>
    public static async Task WaitForChangeAsync(ChatRequest request, ChatThread thread, int size, string version, CancellationToken cancellationToken)
    {
        var services = request.Get<ExchangeServices>();
        var (turn, delay) = (await services.GetLastTurnAsync(cancellationToken), FirstPollDelay);
        while (true)
        {
            var open = await thread.FindOpenTasksAsync();
            var page = await ReadAsync(thread, before: 0, size);
            if (page.Version != version) return;

            // An exchange enters the transcript a moment after its task was submitted, and no event says when.
            if (open.Any(task => task.PausedSince == 0 && task.Number > (page.Earlier ?? 0) && !page.Positions.Contains(task.Number)))
            {
                await Task.Delay(delay, request.Get<TimeProvider>(), cancellationToken);
                delay = delay * 2 < MaxPollDelay ? delay * 2 : MaxPollDelay;
            }
            else
            {
                var owner = TranscriptClient.OwnerOf(thread.Conversation);
                turn = await services.Tasks.WaitForChangeAsync(owner, [.. open.Select(task => task.Request.Id)], turn, cancellationToken);
            }
        }
    }
}
