using System.Data.Common;
using AgentNet.Messages;
using Akka.DependencyInjection;
using Akka.Event;

namespace AgentNet.Tasks;

/// <summary>Keeps a backlog of any size within the memory of this node, also one that a larger node or an earlier release has accepted.</summary>
public sealed partial class Coordinator
{
    private const string MoveAgain = "move again";

    private readonly InputMover _inputs = DependencyResolver.For(Context.System).Resolver.GetService<InputMover>();
    private bool _isMovingInputs;

    private void ReceiveMovedInputs()
    {
        Command<InputsStored>(stored => stored.Inputs is null, _ =>
        {
            _log.Warning("The inputs of open tasks could not be moved to the store. Trying again.");
            Timers.StartSingleTimer(MoveAgain, new InputsStored([]), StoreRetryDelay);
        });
        Command<InputsStored>(stored =>
        {
            _isMovingInputs = false;
            foreach (var (request, input) in stored.Inputs!) Loop.Tasks.ReplaceInput(request, input);
            MoveInputsSoon();
        });
    }

    /// <summary>Replays the turns after the snapshot a page at a time. Akka would read them all into the mailbox, however slowly they are applied.</summary>
    private void ReplayJournal()
    {
        MoveInputsNow();
        foreach (var page in _journal.ReadPagesAsync(_writtenTurn, LastSequenceNr, CancellationToken.None).ToBlockingEnumerable())
        {
            foreach (var (_, content) in page) Replay(Turn.Read(content));
            MoveInputsNow();
        }
    }

    private void MoveInputsNow()
    {
        while (Loop.Tasks.HoldsTooManyInputs)
        {
            var requests = Loop.Tasks.FindInputsToMove();
            try
            {
                foreach (var (request, input) in StoreInputsAsync(requests).GetAwaiter().GetResult()) Loop.Tasks.ReplaceInput(request, input);
            }
            catch (DbException error)
            {
                throw new IOException("The inputs of open tasks do not fit into memory, and the database does not store them. Check its disk.", error);
            }
        }
    }

    private void MoveInputsSoon()
    {
        if (_isMovingInputs || !Loop.Tasks.HoldsTooManyInputs) return;

        _isMovingInputs = true;
        var requests = Loop.Tasks.FindInputsToMove();
        StoreInputsAsync(requests).PipeTo(Self, success: inputs => new InputsStored(inputs), failure: _ => new InputsStored(null));
    }

    private Task<List<(TaskRequest Request, StoredPayload Input)>> StoreInputsAsync(List<TaskRequest> requests) =>
        InBackground("the inputs of open tasks", () => _inputs.StoreAsync(requests));

    /// <param name="Inputs">Null if the database has failed.</param>
    private sealed record InputsStored(List<(TaskRequest Request, StoredPayload Input)>? Inputs);
}
