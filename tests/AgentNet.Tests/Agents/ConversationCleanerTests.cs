using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Tests.Agents;

public sealed class ConversationCleanerTests
{
    [Fact]
    public async Task An_idle_conversation_stays_while_its_own_task_or_its_caller_sleeps()
    {
        await using var network = new LocalCluster(net => net
            .AddAgent("writer", "write", async (int days, TaskContext task) =>
            {
                await task.DelayAsync(TimeSpan.FromDays(days));
                return days;
            })
            .AddAgent("editor", "edit", async (string conversation, TaskContext task) =>
            {
                await task.CallAsync<int>("write", 0, call => call.Agent = conversation);
                await task.DelayAsync(TimeSpan.FromDays(90));
                return conversation;
            }));
        await network.StartNodeAsync("", ("AgentNet:ForgetConversationsAfter", "1s"));
        var (tasks, conversations) = (network.Get<TaskClient>(), network.Get<ConversationClient>());
        await tasks.RunAsync(Write("writer@asleep", days: 0));
        await tasks.SubmitAsync(new TaskRequest(Write("writer@asleep", days: 90)) { Id = "turn" });
        await tasks.SubmitAsync(new TaskRequest { Id = "edit", Capability = "edit", Input = Payload.FromObject("writer@called") });
        await Wait.UntilAsync(async () => (await tasks.GetAsync("turn")).AsleepSince > 0 && (await tasks.GetAsync("edit")).AsleepSince > 0);
        await tasks.RunAsync(Write("writer@idle", days: 0));
        await Wait.UntilAsync(() => conversations.FindAsync(), found => found.Count == 3);
        using (Tenant.UseAll()) await Wait.UntilAsync(() => tasks.GetStatisticsAsync(), statistics => statistics.Unstored == 0);

        // The cleaner goes by the time at which tasks expire.
        await network.Get<TaskStore>().DeleteExpiredAsync(TimeSpan.FromDays(30), DateTimeOffset.UtcNow.AddHours(1), TimeSpan.FromHours(1));
        await Wait.UntilAsync(() => conversations.FindAsync(), found => found.All(conversation => conversation.Id != "writer@idle"));
        (await conversations.FindAsync()).Select(conversation => conversation.Id).ShouldBe(["writer@asleep", "writer@called"]);

        await tasks.CancelAsync(new CancelTasks { TaskId = "turn" });
        await tasks.CancelAsync(new CancelTasks { TaskId = "edit" });
        await Wait.UntilAsync(() => conversations.FindAsync(), found => found.Count == 0);
    }

    private static TaskRequest Write(string conversation, int days) => new() { Capability = "write", Agent = conversation, Input = Payload.FromObject(days) };
}
