using AgentNet.Durable.Values;
using AgentNet.Messages;

namespace AgentNet.Durable.Operations;

/// <summary>A request to the network whose answer the history keeps: a signal that is sent, or the result of another task.</summary>
/// <param name="hash">Equal for equal requests.</param>
/// <param name="request">Gets the slot of the operation and a token, and returns JSON.</param>
internal sealed class RequestOperation(string name, string hash, Type resultType, Func<string, CancellationToken, Task<ReadOnlyMemory<byte>>> request)
    : Operation(OperationKind.Call, name, hash)
{
    private const string What = "result of";

    public override string SlotOf(int count) => CallOperation.SlotOf(Begun.Identity, count);

    public override async Task<Outcome?> WorkAsync()
    {
        var content = await request(Slot, Scope.Stop);
        var outcome = Read(() => ResultJson.ReadForeign(content, resultType), wasRead: false, What);
        outcome.End.Result = UnsafeByteOperations.UnsafeWrap(content);
        return outcome;
    }

    public override Task<Outcome> RecallAsync(OperationEnded end) =>
        Task.FromResult(Read(() => ResultJson.ReadForeign(end.Result.Memory, resultType), wasRead: true, What));
}
