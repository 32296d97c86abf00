using AgentNet;
using AgentNet.Agents;

namespace ClusterTests.Nodes;

/// <summary>
/// Agents whose effects are lines in files, outside of the network. The nodes of the <see cref="EarlierBuild"/> run them too, so this file uses only
/// what was released.
/// </summary>
internal static class Shop
{
    /// <summary>The time that an order gives the warehouse. The warehouse must win, also on new nodes of a busy machine.</summary>
    public static readonly TimeSpan TimeToReserve = TimeSpan.FromSeconds(45);

    private static readonly Lock Writing = new();

    /// <param name="hasHistory">False in the earlier release, which changes the winner of a race when a task wakes.</param>
    public static AgentNetBuilder Add(AgentNetBuilder net, bool hasHistory = true)
    {
        var folder = net.Configuration["Runs"]!;
        foreach (var effect in (string[])["charge", "reserve", "ship", "cancel", "mail"])
            net.AddAgent(effect, effect, (string order, TaskContext task) => Write(folder, effect, order, task));

        return net.AddAgent("purchase", "purchase", async (Purchase purchase, TaskContext task) =>
        {
            // The delay that has lost wakes the task, possibly before the update is over.
            if (!hasHistory && purchase.Races && ReadEffects(folder)[task.TaskId].Any(done => done.Effect == "ship"))
                throw new TaskPostponedException(TimeSpan.FromSeconds(1), "Only an updated node can continue this task.");

            await task.CallAsync<string>("charge", task.TaskId);
            var isReserved = true;
            if (purchase.Races)
            {
                var reserved = task.CallAsync<string>("reserve", task.TaskId);
                isReserved = await Task.WhenAny(reserved, task.DelayAsync(TimeToReserve)) == reserved;
            }

            await task.CallAsync<string>(isReserved ? "ship" : "cancel", task.TaskId);
            foreach (var signal in purchase.Signals)
            {
                await task.Steps.OnceAsync($"before {signal}", () => Task.FromResult(Write(folder, $"before-{signal}", task.TaskId, task)));
                await task.WaitForAsync(signal, task.TaskId);
            }

            await task.CallAsync<string>("mail", task.TaskId);
            return "done";
        });
    }

    /// <summary>Returns the effects on each order, with the tasks that had them.</summary>
    public static ILookup<string, (string Effect, string TaskId)> ReadEffects(string folder)
    {
        // A line without its end is still being written.
        var lines = Directory.GetFiles(folder, "*.effects").SelectMany(file => File.ReadAllText(file).Split('\n').SkipLast(1));
        return lines.Select(line => line.Split(' ')).ToLookup(words => words[1], words => (words[0], words[2]));
    }

    /// <summary>Returns a receipt. Those of every tenth order are too large for a task's row and for the history of its parent.</summary>
    private static string Write(string folder, string effect, string order, TaskContext task)
    {
        lock (Writing) File.AppendAllText(Path.Combine(folder, $"{Environment.ProcessId}.effects"), $"{effect} {order} {task.TaskId}\n");
        return effect == "charge" && order.EndsWith('0') ? new string('r', 20_000) : "done";
    }

    /// <param name="Races">Whether it is cancelled unless the warehouse answers in time.</param>
    /// <param name="Signals">The signals that it waits for, one after the other.</param>
    internal sealed record Purchase(bool Races, string[] Signals);
}
