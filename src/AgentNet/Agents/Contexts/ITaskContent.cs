using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.Agents.Contexts;

/// <summary>Reads for a <see cref="TaskContext"/> what conversations keep in forms of their own.</summary>
internal interface ITaskContent
{
    Task<ReadOnlyMemory<byte>> ReadAsync(TaskContext context, Payload? payload);

    Task<IReadOnlyList<DataContent>> GetFilesAsync(TaskContext context);
}
