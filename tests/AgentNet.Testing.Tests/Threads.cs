using AgentNet.AI.Exchanges;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

/// <summary>What a chat and the passing of time do to the thread of Ada.</summary>
internal static class Threads
{
    /// <summary>Sends a message, and returns when its answer has ended or waits.</summary>
    /// <param name="replaces">The number of the task whose answer is regenerated.</param>
    public static async Task<TestTask<string>> SendAsync(this TestNetwork network, string agent, AIContent content, long? replaces = null)
    {
        var exchanges = network.Services.GetRequiredService<ExchangeClient>();
        var exchange = await exchanges.CreateRequestAsync(agent, "ada", [new(ChatRole.User, [content])], null, default);
        var sent = await exchanges.SendAsync(exchange with { Input = exchange.Input with { Replaces = replaces } }, default);
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));
        return network.GetTask<string>(sent.Id);
    }

    /// <summary>Deletes the tasks that have ended, as a node does after their retention.</summary>
    public static async Task ExpireTasksAsync(this TestNetwork network)
    {
        await network.AdvanceAsync(Networks.Day);
        await network.Services.GetRequiredService<TaskStore>().DeleteAsync(network.Services.GetRequiredService<TimeProvider>().GetUtcNow());
        (await network.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Limit = 100 })).ShouldBeEmpty();
    }
}
