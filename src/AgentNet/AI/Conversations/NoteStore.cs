using AgentNet.People;
using AgentNet.Storage;

namespace AgentNet.AI.Conversations;

/// <summary>Stores the <see cref="Notebook"/> of each person.</summary>
internal sealed class NoteStore(Database database, PayloadStore payloads)
{
    private const string Name = "notes";

    /// <summary>Returns the owner of the payload. It has a hash instead of the id of the person.</summary>
    public static string OwnerOf(string tenant, string person) => $"{SystemNames.NotesOwnerPrefix}{PersonId.MarkOf(person)} {tenant}";

    public async Task<Notebook> ReadAsync(string owner, CancellationToken cancellationToken) => Parse(owner, await FindAsync(owner, cancellationToken));

    /// <summary>Adds an empty notebook, unless the person has one.</summary>
    public Task AddAsync(string owner, CancellationToken cancellationToken) =>
        database.WriteAsync([payloads.Insert(owner, Name, Write(Notebook.Empty))], cancellationToken);

    /// <summary>Changes a notebook. Returns false if there is none.</summary>
    /// <param name="change">Returns null to change nothing. It is called again if the notebook was changed meanwhile.</param>
    public async Task<bool> TryChangeAsync(string owner, Func<Notebook, Task<Notebook?>> change, CancellationToken cancellationToken)
    {
        while (await FindAsync(owner, cancellationToken) is { } stored)
        {
            if (await change(Parse(owner, stored)) is not { } changed)
            {
                await database.ConfirmAsync(cancellationToken);
                return true;
            }

            var content = payloads.ToStored(owner, Write(changed));
            Statement update = $"UPDATE payloads SET content = {content} WHERE owner = {owner} AND hash = {Name} AND content = {stored}";
            if (await database.WriteAsync([update], cancellationToken) > 0) return true;
        }

        return false;
    }

    private static byte[] Write(Notebook notebook) => JsonSerializer.SerializeToUtf8Bytes(notebook, JsonSerializerOptions.Web);

    private static Notebook Parse(string owner, byte[]? stored) =>
        PayloadStore.Open(owner, stored) is { } json ? JsonSerializer.Deserialize<Notebook>(json, JsonSerializerOptions.Web)! : Notebook.Empty;

    private Task<byte[]?> FindAsync(string owner, CancellationToken cancellationToken) =>
        database.ReadAsync(db => db.ReadValueAsync<byte[]?>($"SELECT content FROM payloads WHERE owner = {owner} AND hash = {Name}", cancellationToken));
}
