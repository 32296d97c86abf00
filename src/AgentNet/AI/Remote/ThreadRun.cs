using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Requests.Tools;
using AgentNet.AI.Runs;
using AgentNet.Exchanges;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Remote;

/// <summary>
/// The run of a keyed agent outside of a task. Its thread has the session, and the caller's state bag mirrors that: each
/// side sends what it has changed.
/// </summary>
internal sealed class ThreadRun(CallerRunServices services, AgentCall call, ChatTarget target) : CallerRun(services, call)
{
    private const string HistoryKey = nameof(InMemoryChatHistoryProvider);

    private IReadOnlyList<ChatMessage>? _input;

    public override async Task<AgentResponse> GetAsync(CancellationToken cancellationToken)
    {
        var response = await base.GetAsync(cancellationToken).ConfigureAwait(false);
        if (!Call.WantsJson) return response;

        // The framework parses the text of all messages, and models like to announce their calls.
        foreach (var message in response.Messages.Where(message => message.Text != "").SkipLast(1).ToList())
            message.Contents = [.. message.Contents.Where(content => content is not TextContent)];
        return response;
    }

    protected override Task<(NewExchange Exchange, object? Session)> CreateExchangeAsync(ChatInput input, string request, CancellationToken stop)
    {
        if (RunServices.HasCode(Call.Options))
        {
            throw new AgentNetException(
                UnrecordedCalls.Unsupported,
                $"The functions and factories in the options of a run cannot reach the keyed agent '{target.Name}'. "
                + "Give them to that agent where it is added, or register it yourself and call net.MakeDurable.");
        }

        var shared = SessionNote.Of(Call.Session).Shared ?? [];
        var present = HashState();
        var unchanged = present.Keys.Where(key => shared.GetValueOrDefault(key) == present[key]);
        var changes = shared.Keys.Except(present.Keys).ToDictionary(key => key, JsonElement? (_) => null);
        foreach (var (key, value) in StateBags.Read(Call.Session?.StateBag, [.. RunSession.OwnKeys, .. unchanged])) changes[key] = value;

        input = input with
        {
            Messages = _input = RunMessages.ToRequest([.. input.Messages]),
            Caller = input.Caller! with { Session = RunSession.FindImport(Call.Session), State = changes.Count > 0 ? changes : null },
        };
        if (input.Caller != new CallerInput() || input.Tools is not null) Services.Tasks.Format.Require(Feature.Callers);

        var thread = RunSession.ConversationOf(Call.Session);
        var exchange = target.CreateRequest(input, thread, sendsMessages: true);
        return Task.FromResult<(NewExchange, object?)>((exchange, Call.HasId ? thread : new { thread, present }));
    }

    protected override async Task EndAsync(string taskId, RunOutcome? outcome)
    {
        if (outcome is null || Call.Session is not { } session) return;

        var input = _input ?? (await Services.ReadEntriesAsync(await Services.Tasks.GetAsync(taskId), CancellationToken.None))[0].Messages;
        RunSession.EndImport(session);
        SessionNote.Update(session, note =>
        {
            if (note.LastRun == taskId) return note;

            StateBags.Apply(outcome.State, session.StateBag);
            var earlier = session.TryGetInMemoryChatHistory(out var messages) ? messages : [];
            session.SetInMemoryChatHistory([.. earlier, .. input, .. Transcript!.All.Select(one => one.Update).ToAgentResponse().Messages]);
            return note with { LastRun = taskId, Shared = HashState() };
        });
    }

    /// <summary>The history is long, and an application that trims or edits it changes its texts.</summary>
    private Dictionary<string, string> HashState()
    {
        var values = StateBags.Read(Call.Session?.StateBag, [.. RunSession.OwnKeys, HistoryKey]);
        var hashes = values.ToDictionary(value => value.Key, value => TaskIds.Hash(JsonSerializer.SerializeToUtf8Bytes(value.Value)));
        if (Call.Session?.TryGetInMemoryChatHistory(out var messages) == true)
            hashes[HistoryKey] = $"{messages.Count} {messages.Aggregate(default(RunPosition.Mark), (sum, message) => sum.Add(message.Text)).Hash}";
        return hashes;
    }
}
