using AgentNet.AI.Exchanges.Streaming;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>
/// The exchanges of a conversation that its session lacks, since only a completed turn stores one. Each turn remembers how far it has read the
/// transcript, so the next one reads only what is new or was still open.
/// </summary>
/// <param name="Ended">Exchanges that were stopped, have failed, or were begun by the agent. They become a part of the session.</param>
/// <param name="Paused">Exchanges that wait. A model sees them, but they enter the session only when they end.</param>
internal sealed record UnfinishedExchanges(List<ChatMessage> Ended, List<ChatMessage> Paused)
{
    private const string Waits = "This call still waits, and continues by itself. Do not repeat it.";
    private const string StillOpen = "[This request is still open.]";
    private const string Uncertain = "The answer ended before this call had a result. It may or may not have taken effect.";
    private const string Undone = "This call has run, and was undone afterwards. It has no effect any more.";
    private const string NotRun = "The answer ended before this call began. It had no effect.";
    private const string Withheld = "The call has ended. Its result is left out, since a content filter has blocked it.";
    private const string UnknownSource = "expired-answer";
    private const string Withdrawn = "[The person has withdrawn this message, or has asked for another answer.]";
    private const string Discarded = "[This answer was discarded, but its calls are not taken back by that. Do not repeat them.]";

    /// <summary>Whether a later exchange has replaced that of the last turn, whose session must then not be continued.</summary>
    public bool IsLastTurnReplaced { get; private init; }

    /// <summary>Returns the position after which the transcript has exchanges that these turns have not read, or that were still open.</summary>
    public static long FindUnreadAfter(IReadOnlyList<ConversationTurn> history) => history.LastOrDefault(turn => turn.LastPosition > 0) switch
    {
        { OpenPositions: [_, ..] open } => open.Min() - 1,
        var known => known?.LastPosition ?? 0,
    };

    /// <param name="ofCaller">Names the exchanges of a keyed agent that were a part of an answer which its caller replaces.</param>
    public static async Task<UnfinishedExchanges> ReadAsync(
        ExchangeWriter own, IReadOnlyList<ConversationTurn> history, ReplacedCalls? ofCaller, CancellationToken stop)
    {
        var known = history.LastOrDefault(turn => turn.LastPosition > 0);
        var (last, wasOpen) = (known?.LastPosition ?? 0, known?.OpenPositions.ToHashSet() ?? []);
        var all = await own.ReadAfterAsync(FindUnreadAfter(history), stop);

        // A retry repeats what its failed task has done.
        var handled = history.Select(turn => turn.TaskId).Concat(own.Info.Request.RetryOf.Select(Tenant.Current.Enter)).ToHashSet();
        var unknown = all.Where(entries => entries.Key > last || wasOpen.Contains(entries.Key)).ToList();
        var replaced = unknown.Select(entries => entries.First().Replaces).OfType<long>().ToHashSet();
        replaced.UnionWith(unknown.Where(entries => ofCaller?.HasTask(entries.First().TaskId!) == true).Select(entries => entries.Key));
        var others = unknown.Where(entries => entries.Key != own.Info.Number)
            .Where(entries => IsOpeningWithAnswer(entries) || (!handled.Contains(entries.First().TaskId!) && entries.Last().JoinedTo is null))
            .ToList();
        var tasks = await own.Services.FindTasksAsync(others.Select(entries => entries.First()), stop);

        var found = new UnfinishedExchanges([], []) { IsLastTurnReplaced = await HasLastTurnAsync(replaced, own, history, stop) };
        var open = new List<long>();
        foreach (var entries in others)
        {
            var task = tasks.GetValueOrDefault(entries.Key);

            // A message that was stopped before its turn has not marked the conversation.
            if (task is { EndedAt: > 0 }) await UntrustedMark.AddToCurrentAsync(task.UntrustedAtStart, stop);

            var hasAnswer = entries.Count() > 1;
            if (task is { EndedAt: 0 }) open.Add(entries.Key);
            if (replaced.Contains(entries.Key))
            {
                (task is { EndedAt: 0 } ? found.Paused : found.Ended).AddRange(CallsOf(await CompleteAsync([.. entries]), task));
            }
            else if (task is { EndedAt: 0 })
            {
                if (!hasAnswer) continue;

                var whole = await CompleteAsync([.. entries]);
                found.Paused.AddRange(task.IsUndoing
                    ? Close(whole, Uncertain, NotRun, "[This answer has ended, and is being undone.]")
                    : Close(whole, Waits, Waits, StillOpen));
            }
            else if (IsOpeningWithAnswer(entries) || (entries.Last().IsLast && task is null or { State: TaskState.Completed }))
            {
                found.Ended.AddRange(Close([.. entries], Uncertain, NotRun, note: ""));
            }
            else if (hasAnswer || task?.State == TaskState.Cancelled)
            {
                // A message that has failed without any answer is left out: if the model has refused it, it would refuse all later ones too.
                var whole = task is null ? [.. entries] : await StoppedDraft.AddToAsync([.. entries], task, own.Services, stop);
                found.Ended.AddRange(Close(await CompleteAsync(whole), Uncertain, NotRun, DescribeEnd(task), task));
            }

            async Task<List<TranscriptEntry>> CompleteAsync(List<TranscriptEntry> stored)
            {
                var address = new ExchangeAddress(own.Owner, entries.Key);
                var whole = await MemberCalls.AddToAsync(stored, address, hasEnded: task is not { EndedAt: 0 }, own.Services.Store, stop);

                // A team gets the mark of a keyed member only with its answer, but the results of its calls earlier. So the marks are read last.
                if (whole[^1] is not { IsLast: true })
                    await (task is null ? TakeExpiredMarksAsync(address, own.Services, stop) : TakeMarksAsync(task, own.Services, stop));
                return whole;
            }
        }

        own.Positions = (all.Select(entries => entries.Key).Append(last).Max(), open);
        return found;
    }

    /// <summary>Returns the messages that an exchange has stored so far, with all its calls.</summary>
    public static List<ChatMessage> MessagesOf(ExchangeWriter own) => Close([.. own.Entries], Uncertain, NotRun, note: "");

    /// <summary>Returns the messages of an exchange outside of a conversation, which waits or has ended.</summary>
    public static List<ChatMessage> MessagesOf(List<TranscriptEntry> entries, TaskInfo task) => task switch
    {
        { EndedAt: 0 } => Close(entries, Waits, Waits, StillOpen),
        { State: TaskState.Completed } => Close(entries, Uncertain, NotRun, note: ""),
        _ => Close(entries, Uncertain, NotRun, DescribeEnd(task), task),
    };

    private static string DescribeEnd(TaskInfo? task) =>
        (task is { State: not TaskState.Cancelled } ? "[This answer has failed.]" : "[This answer was stopped.]") + DescribeUndos(task);

    private static async Task TakeMarksAsync(TaskInfo unfinished, ExchangeServices exchanges, CancellationToken stop)
    {
        foreach (var member in await exchanges.Tasks.FindAsync(new FindTasks { BelowIds = { unfinished.Request.Id }, Limit = int.MaxValue }, stop))
            if (ChatInput.Is(member.Request.Input)) await UntrustedMark.AddToCurrentAsync(member.Untrusted, stop);
    }

    /// <summary>A member whose sources are unknown counts as untrusted, unless the store has never had a mark.</summary>
    private static async Task TakeExpiredMarksAsync(ExchangeAddress unfinished, ExchangeServices exchanges, CancellationToken stop)
    {
        if (!exchanges.Tasks.Format.IsInUse(Feature.Untrusted)) return;

        var sources = await MemberCalls.ReadSourcesAsync(unfinished, exchanges.Store, stop);
        await UntrustedMark.AddToCurrentAsync(UntrustedSources.Of(sources.Select(source => source ?? UnknownSource)), stop);
    }

    private static async Task<bool> HasLastTurnAsync(
        HashSet<long> positions, ExchangeWriter own, IReadOnlyList<ConversationTurn> history, CancellationToken stop)
    {
        if (history is not [.., var turn]) return false;

        foreach (var position in positions)
            if ((await own.Services.Store.FindNextAsync(own.Owner, position, stop))?.TaskId == turn.TaskId) return true;
        return false;
    }

    /// <summary>Returns what a model must still know of an exchange that was replaced: its calls, if one may have had an effect.</summary>
    private static List<ChatMessage> CallsOf(List<TranscriptEntry> entries, TaskInfo? task)
    {
        var calls = ExchangeCalls.Of(entries);
        if (!calls.All.Any(call => call.State is ToolCallState.Completed or ToolCallState.Failed || MayRun(call, calls))) return [];

        var messages = Close(entries, Uncertain, NotRun, note: "", task);
        foreach (var message in messages) message.Contents = [.. message.Contents.Where(content => content is FunctionCallContent or FunctionResultContent)];
        return
        [
            new(ChatRole.User, Withdrawn), .. messages.Where(message => message.Contents.Count > 0), new(ChatRole.Assistant, Discarded + DescribeUndos(task)),
        ];
    }

    private static bool MayRun(ExchangeCall call, ExchangeCalls calls) => calls.IsRunning(call) && call.AwaitsApproval != true;

    /// <summary>Its turn leaves the session as it is, so that no later answer can quote its instruction.</summary>
    private static bool IsOpeningWithAnswer(IEnumerable<TranscriptEntry> entries) => entries.First().Opening is not null && entries.Last().IsLast;

    /// <summary>Without this, the model would take a booking that was undone for a fact.</summary>
    private static string DescribeUndos(TaskInfo? task) => task?.Steps.Where(step => TaskStep.IsUndone(step.Name)).ToList() is [_, ..] undone
        ? $" [Afterwards, from the last call to the first: {string.Join(' ', undone.Select(step => step.What))}]"
        : "";

    /// <summary>Returns an exchange in the form that models require: each call is followed by a result, and the agent has the last word.</summary>
    /// <param name="running">The result for a call that may be running.</param>
    /// <param name="waiting">The result for a call that waits for its turn or for approval.</param>
    private static List<ChatMessage> Close(List<TranscriptEntry> entries, string running, string waiting, string note, TaskInfo? ended = null)
    {
        // The result of an earlier handoff comes again with the next message.
        List<ChatMessage> messages = [.. entries[0].Messages.SkipWhile(message => message.Role == ChatRole.Tool)];
        var calls = ExchangeCalls.Of(entries);
        var byEntry = calls.All.ToLookup(call => call.Entry);

        // The request that a filter has blocked differs from the one before it only by the results after the last answer.
        var blockedFrom = ended is { Problem.IsFiltered: true }
            ? entries.FindLastIndex(entry => entry.Messages is [var answer] && answer.Role == ChatRole.Assistant)
            : int.MaxValue;
        foreach (var (index, entry) in entries.Index().Skip(1))
        {
            // Providers refuse reasoning without its signature, and files in other messages than those of the user.
            if (entry.Messages is not [var message]) continue;

            var said = message.Contents.Where(content => message.Role == ChatRole.User || content is TextContent);
            Add(message.Role, message.AuthorName, said, byEntry[index]);
        }

        foreach (var hidden in byEntry[null]) Add(ChatRole.Assistant, author: null, [], [hidden]);
        if (messages[^1] is var last && last.Role == ChatRole.Assistant)
            messages[^1] = new ChatMessage(ChatRole.Assistant, $"{last.Text}\n\n{note}".TrimEnd()) { AuthorName = last.AuthorName };
        else
            messages.Add(new ChatMessage(ChatRole.Assistant, note));
        return messages;

        void Add(ChatRole role, string? author, IEnumerable<AIContent> said, IEnumerable<ExchangeCall> made)
        {
            List<AIContent> contents = [.. said, .. made.Select(call => MemberCopy.WithTask(call, entries))];
            if (contents.Count > 0) messages.Add(new ChatMessage(role, contents) { AuthorName = author });
            if (made.Any()) messages.Add(new ChatMessage(ChatRole.Tool, [.. made.Select(ResultOf)]));
        }

        AIContent ResultOf(ExchangeCall call) => call switch
        {
            { IsUndone: true } => new FunctionResultContent(call.Content.CallId, Undone),
            { State: ToolCallState.Completed } when call.Entry >= blockedFrom => new FunctionResultContent(call.Content.CallId, Withheld),
            _ => call.Result?.Contents[0] ?? new FunctionResultContent(call.Content.CallId, MayRun(call, calls) ? running : waiting),
        };
    }
}
