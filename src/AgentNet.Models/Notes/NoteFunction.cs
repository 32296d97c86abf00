using System.Text.Json;
using System.Text.RegularExpressions;
using AgentNet.Agents;
using AgentNet.AI.Conversations;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Models.Notes;

/// <summary>Runs a tool of the framework's memory provider on the stored notes of a person. Like any function, it is a step.</summary>
internal sealed class NoteFunction(AIFunction declared, AIAgent agent, string owner, TaskContext context, IServiceProvider services)
    : DelegatingAIFunction(declared)
{
    // The index, with all names and descriptions, is a part of each request.
    private const int MaxNotes = 50;
    private const int MaxNameLength = 60;
    private const int MaxDescriptionLength = 150;
    private const int MaxTextLength = 4000;
    private const int KeptCalls = 100;

    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(5);

    private readonly NoteStore _store = services.GetRequiredService<NoteStore>();
    private readonly TaskClient _tasks = services.GetRequiredService<TaskClient>();

    protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        var isRead = Name is FileMemoryProvider.ReadFileToolName or FileMemoryProvider.LsToolName or FileMemoryProvider.GrepToolName;
        try
        {
            // Replacing each letter by a long text would take much memory before the result is checked.
            if (arguments.Values.Any(value => $"{value}".Length > 2 * MaxTextLength)) throw TooLong();

            return await Retry.WhileUnavailableAsync(
                () => isRead ? ReadAsync(arguments, cancellationToken) : WriteAsync(arguments, cancellationToken), cancellationToken);
        }
        catch (Exception refused) when (refused is ArgumentException or AgentNetException { Code: "update-unfinished" })
        {
            // The texts of the provider are written for the model. The other one names nodes.
            throw new PermanentTaskException("invalid-request", refused is ArgumentException ? refused.Message : "Notes cannot be written at the moment.");
        }
    }

    private static ArgumentException TooLong() => new(
        $"A note has at most {MaxTextLength} characters, its description {MaxDescriptionLength}, and its name {MaxNameLength}, on one line. Shorten it.");

    /// <summary>Whether the model has read or written a text in this conversation. Its messages say that also in a replay, in which no tool runs.</summary>
    private static bool HasSeen(string text) => FunctionInvokingChatClient.CurrentContext!.Messages.SelectMany(message => message.Contents).Any(
        content => content switch
        {
            FunctionResultContent read => $"{read.Result}" == text,
            FunctionCallContent { Name: FileMemoryProvider.WriteToolName, Arguments: { } written } =>
                written.TryGetValue("content", out var value) && $"{value}" == text,
            _ => false,
        });

    private async Task<object> ReadAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        var notes = (await _store.ReadAsync(owner, cancellationToken)).Notes;
        using var folder = await NoteFolder.OpenAsync(agent, notes);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(SearchTimeout);
        JsonElement result;
        try
        {
            result = await folder.CallAsync(Name, arguments, limit.Token);
        }
        catch (Exception slow) when (slow is RegexMatchTimeoutException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new ArgumentException("The search takes too long. Use a simpler pattern.", slow);
        }

        var shown = result.ValueKind == JsonValueKind.Array
            ? notes.Where(note => result.EnumerateArray().Any(entry => (entry.TextOf("name") ?? entry.TextOf("fileName")) == note.Name))
            : notes.Where(note => note.Text == result.GetString());
        await context.MarkUntrustedAsync(shown.SelectMany(note => note.Untrusted));
        return result;
    }

    private async Task<object> WriteAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        object result = "Done.";
        _tasks.Format.Require(Feature.Notes);
        while (!await _store.TryChangeAsync(owner, ChangeAsync, cancellationToken)) await _store.AddAsync(owner, cancellationToken);
        return result;

        async Task<Notebook?> ChangeAsync(Notebook before)
        {
            // Forgetting a person ends their tasks, and then deletes the notebook. So a late write fails either here, or since the notebook is gone.
            var task = await _tasks.GetAsync(context.TaskId, cancellationToken);
            if (task.EndedAt > 0) throw new ArgumentException("The task has ended.");

            object[] identity = [context.TaskId, task.SubmittedAt, ModelCall.Current!.Step, arguments.ToDictionary()];
            var call = TaskIds.Hash(JsonSerializer.SerializeToUtf8Bytes(identity, ChatInput.Json));
            if (before.Calls.Contains(call)) return null;

            using var folder = await NoteFolder.OpenAsync(agent, before.Notes);
            result = await folder.CallAsync(Name, arguments, cancellationToken);
            var notes = (await folder.ReadAsync())
                .ConvertAll(note => Accept(note.Name, note.Description, note.Text, before.Notes.FirstOrDefault(known => known.Name == note.Name)));
            return notes.Count <= MaxNotes
                ? new Notebook(notes, [.. before.Calls.TakeLast(KeptCalls - 1), call])
                : throw new ArgumentException($"There are {MaxNotes} notes already. Add this to one of them, or delete one that is no longer needed.");
        }
    }

    /// <summary>Returns a note as it is to be stored, or refuses the change.</summary>
    private PersonNote Accept(string name, string description, string text, PersonNote? before)
    {
        if (before?.Text == text && before.Description == description) return before;
        if (text.Length > MaxTextLength || description.Length > MaxDescriptionLength || name.Length > MaxNameLength || name.Any(char.IsControl))
            throw TooLong();

        // Another conversation may have written it. Only a replacement names the text that it removes.
        if (before is not null && Name != FileMemoryProvider.ReplaceToolName && !text.Contains(before.Text, StringComparison.Ordinal) && !HasSeen(before.Text))
        {
            throw new ArgumentException(
                $"'{name}' has text that you have not read, and was not changed. Use {FileMemoryProvider.ReadFileToolName}, and keep what still holds.");
        }

        IEnumerable<string> sources = context.UntrustedMark.All?.Names ?? [];
        return new PersonNote(name, description, text, context.Clock.GetUtcNow(), [.. sources.Union(before?.Untrusted ?? [])]);
    }
}
