using System.Security.Cryptography;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Tasks;

/// <summary>Stores the inputs of open tasks as if they had been too large for their requests, so that the coordinator need not keep them.</summary>
internal sealed class InputMover(Database database, PayloadStore payloads)
{
    /// <returns>Each request with the copy of its input.</returns>
    public async Task<List<(TaskRequest Request, StoredPayload Input)>> StoreAsync(List<TaskRequest> requests)
    {
        var (rows, moved) = (new List<PayloadGroupWriter.Row>(), new List<(TaskRequest, StoredPayload)>());
        foreach (var request in requests)
        {
            // An encrypted input is stored as it is, also if this node lacks its key.
            var input = request.Input;
            var content = input.TryRead(out var opened) ? opened : input.Inline.Memory;
            var stored = new StoredPayload { Owner = request.Id, Hash = Convert.ToHexStringLower(SHA256.HashData(content.Span)), Size = content.Length };
            var bytes = input.Inline.ToByteArray();
            rows.Add(new(stored.Owner, stored.Hash, input.SealedFor == "" ? payloads.ToStored(stored.Owner, bytes) : bytes, MustBeNew: false));
            moved.Add((request, stored));
        }

        await PayloadGroupWriter.WriteAsync(database, rows.ToArray());
        return moved;
    }
}
