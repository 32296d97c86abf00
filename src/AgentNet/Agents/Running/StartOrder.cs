using AgentNet.Messages;

namespace AgentNet.Agents.Running;

/// <summary>Starts the messages of one actor to one agent in the order in which they arrive. They may then run at the same time.</summary>
internal sealed class StartOrder
{
    private readonly Dictionary<(string Agent, string Line), Task> _last = [];

    /// <param name="handle">Gets an action to call when the next message may start.</param>
    public Task<AgentReply> RunAsync(AgentMessage message, Func<Action, Task<AgentReply>> handle)
    {
        var (key, started) = ((message.AgentId, message.Line), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        Task? earlier;
        lock (_last)
        {
            earlier = _last.GetValueOrDefault(key);
            _last[key] = started.Task;
        }

        return Task.Run(async () =>
        {
            try
            {
                if (earlier is not null) await earlier;
                return await handle(NoteStart);
            }
            finally
            {
                NoteStart();
            }
        });

        void NoteStart()
        {
            lock (_last)
                if (started.TrySetResult() && _last[key] == started.Task) _last.Remove(key);
        }
    }
}
