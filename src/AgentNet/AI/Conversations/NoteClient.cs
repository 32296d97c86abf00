using AgentNet.AI.Conversations;
using AgentNet.Tenants;

namespace AgentNet.Agents;

/// <summary>Lists and deletes the notes that agents keep about the current user. See docs/ai/memory.md.</summary>
public sealed class NoteClient
{
    private readonly NoteStore _store;

    internal NoteClient(NoteStore store) => _store = store;

    private static string Owner => Tenant.Current is { Person: not "" } current
        ? NoteStore.OwnerOf(current.Name, current.Person)
        : throw new AgentNetException("person-required", "Notes belong to a user. Call this inside CurrentPerson.Use.");

    /// <summary>Returns all notes, ordered by name.</summary>
    public async Task<IReadOnlyList<PersonNote>> GetAsync(CancellationToken cancellationToken = default) =>
        (await _store.ReadAsync(Owner, cancellationToken)).Notes;

    /// <summary>Deletes a note, if it exists. Threads that have written or read it keep their copy.</summary>
    public Task DeleteAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return DeleteWhereAsync(note => note.Name.Equals(name, StringComparison.OrdinalIgnoreCase), cancellationToken);
    }

    /// <summary>Deletes all notes.</summary>
    public Task DeleteAllAsync(CancellationToken cancellationToken = default) => DeleteWhereAsync(_ => true, cancellationToken);

    private Task<bool> DeleteWhereAsync(Func<PersonNote, bool> matches, CancellationToken cancellationToken) => _store.TryChangeAsync(
        Owner,
        notebook => Task.FromResult(notebook.Notes.Any(matches) ? notebook with { Notes = [.. notebook.Notes.Where(note => !matches(note))] } : null),
        cancellationToken);
}
