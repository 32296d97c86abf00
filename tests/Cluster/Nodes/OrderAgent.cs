using AgentNet;

namespace ClusterTests.Nodes;

/// <summary>Charges, ships if the goods are packed in time and cancels otherwise, sleeps twice, and sends a mail.</summary>
[Agent("order")]
internal sealed class OrderAgent
{
    public static readonly TimeSpan TimeToPack = TimeSpan.FromSeconds(20);

    [Capability("order")]
    public static async Task<string> OrderAsync(bool usesFirst, TaskContext task)
    {
        var order = task.TaskId;
        await task.CallAsync<string>("charge", order);
        var isPacked = usesFirst
            ? await task.FirstAsync("packing", PackAsync, GiveUpAsync)
            : await IsFirstAsync(task.WaitForAsync("packed", order), task.DelayAsync(TimeToPack));
        await task.CallAsync<string>(isPacked ? "ship" : "cancel", order);
        await task.DelayAsync(TimeSpan.FromSeconds(11));
        await task.WaitForAsync("closed", order);
        return await task.CallAsync<string>("mail", order);

        async Task<bool> PackAsync() => await task.WaitForAsync("packed", order) is not null;

        async Task<bool> GiveUpAsync()
        {
            await task.DelayAsync(TimeToPack);
            return false;
        }

        static async Task<bool> IsFirstAsync(Task one, Task other) => await Task.WhenAny(one, other) == one;
    }
}
