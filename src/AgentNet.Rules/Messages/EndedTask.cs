using System.Buffers.Binary;
using System.Security.Cryptography;
using AgentNet.Agents;
using AgentNet.Messaging;
using Google.Protobuf;

namespace AgentNet.Messages;

public sealed partial class EndedTask
{
    private const int MaxBytesOnStack = 1024;

    public static EndedTask Of(TaskInfo task)
    {
        var fingerprint = task.Fingerprint != 0 ? task.Fingerprint : FingerprintOf(task.Request);
        var ended = new EndedTask { Id = task.Request.Id, State = task.State, Fingerprint = fingerprint };
        for (var index = 0; index < task.Attempts.Count; index++)
            if (task.Attempts[index] is { Outcome: TaskState.Pending, Late: false, HasPaused: false } attempt) (ended.LostAttempts ??= new LostAttempts()).Tokens.Add(attempt.Token);
        return ended;
    }

    /// <summary>Computes the same value for equal requests. The trace context, the client and its permissions, the time to start, the resources that it needs, and whether the input is encrypted do not count.</summary>
    public static ulong FingerprintOf(TaskRequest request)
    {
        if (DurableMessage.Is(request)) request = DurableMessage.WithoutTimes(request);

        // A repeated message has another time to live, and its pool may choose another agent.
        if (request.IsOfMessage)
            request = new TaskRequest(request) { Deadline = 0, Agent = AgentId.IsConversation(request.Agent) ? request.Agent : AgentId.PoolOf(request.Agent) };
        if (request is not { Caller: null, CallerNode: "" }) request = new TaskRequest(request) { Caller = null, CallerNode = "" };
        if (request.HasUndo) request = new TaskRequest(request) { HasUndo = false };
        if (request.InheritsRegion) request = new TaskRequest(request) { Region = "", InheritsRegion = false };

        var isSealed = request.Input is { SealedFor: not "" };
        if (request.TraceParent != "" || request.Client != "" || request.May is not null || request.StartAt > 0 || request.Needs.Count > 0 || isSealed)
        {
            request = request.Clone();
            (request.TraceParent, request.Client, request.May, request.StartAt) = ("", "", null, 0);
            request.Needs.Clear();
            if (isSealed && request.Input.TryRead(out var content)) request.Input = Payload.OfBytes(content, request.Input.ContentType);
        }

        var size = request.CalculateSize();
        var bytes = size <= MaxBytesOnStack ? stackalloc byte[size] : new byte[size];
        request.WriteTo(bytes);
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Sha256.Hash(bytes, hash);
        return BinaryPrimitives.ReadUInt64LittleEndian(hash);
    }
}
