using System.Data.Common;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>Answers the <see cref="CopyProbe"/> of another node, once this one has joined.</summary>
internal sealed class StoreWitness : ReceiveActor
{
    public const string Name = "store-witness";

    public StoreWitness(StoreLock storeLock) =>
        Receive<FindStoreLock>(_ => storeLock.IsTaken, _ => FindAsync(storeLock).PipeTo(Sender));

    private static async Task<StoreLockFound> FindAsync(StoreLock storeLock)
    {
        try
        {
            return new StoreLockFound { IsHeld = await storeLock.IsInUseAsync().WaitAsync(CopyProbe.AskTimeout / 2) };
        }
        catch (Exception unknown) when (unknown is DbException or TimeoutException)
        {
            return new StoreLockFound();
        }
    }
}
