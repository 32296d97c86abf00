using System.Text.Json;
using AgentNet.Agents;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Notes;

/// <summary>The framework's memory provider, working on a copy of a person's notes. One call writes several files, which must be stored together.</summary>
internal sealed class NoteFolder : IDisposable
{
    private readonly InMemoryAgentFileStore _files = new();
    private readonly FileMemoryProvider _provider;

    private NoteFolder() => _provider = new FileMemoryProvider(_files);

    public IReadOnlyList<AIFunction> Tools { get; private set; } = [];

    public static async Task<NoteFolder> OpenAsync(AIAgent agent, IEnumerable<PersonNote> notes)
    {
        var folder = new NoteFolder();
        var provided = await folder._provider.InvokingAsync(new AIContextProvider.InvokingContext(agent, session: null, new AIContext()));
        folder.Tools = [.. provided.Tools!.OfType<AIFunction>()];
        foreach (var note in notes)
        {
            await folder.CallAsync(
                FileMemoryProvider.WriteToolName, new() { ["fileName"] = note.Name, ["content"] = note.Text, ["description"] = note.Description });
        }

        return folder;
    }

    public async Task<JsonElement> CallAsync(string tool, AIFunctionArguments arguments, CancellationToken cancellationToken = default) =>
        (JsonElement)(await Tools.First(known => known.Name == tool).InvokeAsync(arguments, cancellationToken))!;

    /// <summary>Returns the notes as they are now, ordered by name.</summary>
    public async Task<List<(string Name, string Description, string Text)>> ReadAsync()
    {
        List<(string Name, string Description, string Text)> notes = [];
        foreach (var entry in (await CallAsync(FileMemoryProvider.LsToolName, [])).EnumerateArray())
        {
            var name = entry.TextOf("name")!;
            notes.Add((name, entry.TextOf("description") ?? "", (await _files.ReadAsync(name))!));
        }

        return [.. notes.OrderBy(note => note.Name, StringComparer.OrdinalIgnoreCase)];
    }

    public void Dispose() => _provider.Dispose();
}
