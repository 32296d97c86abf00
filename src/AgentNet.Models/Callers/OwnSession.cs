using System.Reflection;
using System.Text;
using System.Text.Json;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Runs;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;

namespace AgentNet.Models.Callers;

/// <summary>
/// The session that an application keeps for its own agent. A run works on a copy, which the session takes in at the end. If
/// it has moved on meanwhile, the next run adds the messages of that run instead.
/// </summary>
/// <param name="outer">Set if the session is that of an agent around a durable chat client, which keeps its history itself.</param>
internal sealed class OwnSession(CallerRunServices services, AgentCall call, AIAgent? outer)
{
    private const int MaxClosedRuns = 32;
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly AgentSession? _session = call.Session;
    private readonly AIAgent _agent = call.Agent;
    private readonly string[] _historyKeys = CallerTurn.HistoryKeysOf(outer ?? call.Agent);

    private SessionNote Note => SessionNote.Of(_session);

    /// <summary>Returns the input with the session, and what a repeated request has in common with this one.</summary>
    public async Task<(CallerInput Input, string? Identity)> AddToAsync(CallerInput input, string request, CancellationToken stop)
    {
        if (_session is null) return (input, null);

        var own = input.Own!;
        var missed = await CatchUpAsync(own, stop);
        var state = StateBags.Read(_session.StateBag, _historyKeys);
        var version = outer is null ? FindVersion() : "";
        var identity = Note.LastRequest is [var last, var known] && last == request && call.NewMessages.Exists(message => message.MessageId is not null)
            ? known
            : services.Submitter.Hash(new { version, state });
        SessionNote.Update(_session, note => note with { LastRequest = [request, identity] });

        input = input with { Own = own with { Basis = new(version, missed, Note.ClosedCount), Untrusted = [.. own.Untrusted.Union(Note.Untrusted)] } };
        return outer is null
            ? (input with { Session = CallerTurn.Pack(await _agent.SerializeSessionAsync(_session, cancellationToken: stop), _agent) }, identity)
            : (input with { State = StateBags.Compare(new Dictionary<string, JsonElement>(), state) }, identity);
    }

    public void NoteOpen(string taskId)
    {
        if (outer is null) SessionNote.Update(_session, note => note.LastRun == taskId ? note : note with { Open = [.. note.Open.Union([taskId])] });
    }

    /// <param name="outcome">Null for a run that has failed or was stopped, which a local agent forgets too.</param>
    public async Task EndAsync(string taskId, RunOutcome? outcome)
    {
        if (_session is null) return;

        NoteUntrusted(outcome?.Untrusted);
        if (outcome is null) Close(taskId);
        else if (outer is not null) StateBags.Apply(outcome.State, _session.StateBag);
        else await TryTakeInAsync(taskId, outcome);
    }

    private static string HashOf(string taskId) => TaskIds.Hash(Encoding.UTF8.GetBytes(taskId));

    /// <summary>Looks at the runs that have returned before their end. Returns the ids of those whose messages it adds as missed.</summary>
    private async Task<string[]> CatchUpAsync(CallerInput.OwnCall own, CancellationToken stop)
    {
        if (Note.Open is not [_, ..] open) return [];

        var tasks = await services.Tasks.FindAsync(new FindTasks { Ids = { open }, Limit = open.Length, OldestFirst = true }, stop);
        List<string> missed = [];
        foreach (var run in tasks)
        {
            var task = await services.Submitter.FollowRetriesAsync(run, stop);
            if (task is { EndedAt: 0, PausedSince: 0 }) continue;

            NoteUntrusted(task.Untrusted?.Names);
            if (await services.ReadEntriesAsync(task, stop) is not [.., { Outcome: var outcome }] entries) continue;
            if (task.EndedAt == 0)
            {
                own.Paused.AddRange(UnfinishedExchanges.MessagesOf(entries, task));
            }
            else if (outcome is null || !await TryTakeInAsync(run.Request.Id, outcome))
            {
                StateBags.Apply(outcome?.State, _session!.StateBag);
                missed.Add(run.Request.Id);

                // A provider of the application has stored a completed run already.
                if (outcome is null || _agent.GetService<ChatHistoryProvider>() is null or InMemoryChatHistoryProvider)
                    own.Missed.AddRange(UnfinishedExchanges.MessagesOf(entries, task));
            }
        }

        Close([.. open.Except(tasks.Select(task => task.Request.Id))]);
        return [.. missed];
    }

    private async Task<bool> TryTakeInAsync(string taskId, RunOutcome outcome)
    {
        if (outcome is not { Session: { } json, Basis: { } basis }) return false;

        var newer = await _agent.DeserializeSessionAsync(CallerTurn.Unpack(json, _agent));
        lock (_session!.StateBag)
        {
            // A reloaded page may attach with a new session.
            var history = ReadHistory(_session);
            var isBlank = Note.LastRun is null && history.Count == 0;
            if (!isBlank && FindVersion() != basis.Version)
            {
                // The session may never have heard of the run, if the application died before it could save the session.
                if (call.Token is null || !MayHaveClosed(taskId, basis)) NoteOpen(taskId);
                return false;
            }

            // The caller holds the session, and the framework cannot load another state into it.
            for (var type = _session.GetType(); type != typeof(AgentSession); type = type.BaseType!)
                foreach (var field in type.GetFields(OwnFields)) field.SetValue(_session, field.GetValue(newer));

            StateBags.Apply(outcome.State, _session.StateBag);
            StateBags.Share(newer.StateBag, _session.StateBag, except: StateBags.KeysOf(isBlank ? _session.StateBag : newer.StateBag).Except(_historyKeys));
            SessionNote.Update(_session, note => note with { LastRun = taskId });
            if (isBlank) AdoptClosedRuns(newer, basis);
            Close([taskId, .. basis.Missed]);
            return true;
        }
    }

    /// <summary>Changes with each run that the session takes in, and when the application edits its history.</summary>
    private string FindVersion() =>
        services.Submitter.Hash(new { Note.LastRun, (_session as ChatClientAgentSession)?.ConversationId, History = ReadHistory(_session!) });

    private SortedDictionary<string, JsonElement> ReadHistory(AgentSession session) =>
        StateBags.Read(session.StateBag, StateBags.KeysOf(session.StateBag).Except(_historyKeys));

    /// <summary>A run counts as closed if so many have followed it that the session would have forgotten it.</summary>
    private bool MayHaveClosed(string taskId, CallerInput.SessionBasis basis) =>
        Note.Closed.Contains(HashOf(taskId)) || Note.ClosedCount - basis.ClosedCount > MaxClosedRuns;

    /// <summary>The history of another session has its earlier runs.</summary>
    private void AdoptClosedRuns(AgentSession other, CallerInput.SessionBasis basis) => SessionNote.Update(_session, note => note with
    {
        Closed = [.. SessionNote.Of(other).Closed.Union(note.Closed)],
        ClosedCount = Math.Max(note.ClosedCount, basis.ClosedCount),
    });

    private void Close(params string[] taskIds) => SessionNote.Update(_session, note => note with
    {
        Open = [.. note.Open.Except(taskIds)],
        Closed = [.. note.Closed.Union(taskIds.Select(HashOf)).TakeLast(MaxClosedRuns)],
        ClosedCount = note.ClosedCount + taskIds.Select(HashOf).Except(note.Closed).Count(),
    });

    private void NoteUntrusted(IEnumerable<string>? sources) =>
        SessionNote.Update(_session, note => note with { Untrusted = [.. note.Untrusted.Union(sources ?? [])] });
}
