using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Tests.History;

[NotUnder(Profile.Tenant, "It has a tenant of its own.")]
public sealed class HeldTaskReleaserTests : IAsyncLifetime
{
    // More than are woken at once.
    private const int Orders = 210;

    private readonly LocalCluster _network;
    private string[] _capabilities = ["order", "refund"];

    public HeldTaskReleaserTests() => _network = new LocalCluster(net =>
    {
        foreach (var capability in _capabilities) net.AddAgent(capability, capability, (TaskContext task) => HoldAsync(task));
    });

    private TaskClient Tasks => _network.Get<TaskClient>();

    public async Task InitializeAsync()
    {
        await _network.StartNodeAsync();
        await _network.StopReleaserAsync();
    }

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Fact]
    public async Task Held_tasks_of_a_program_try_again_once_when_it_starts_and_when_its_nodes_change()
    {
        var orders = Enumerable.Range(0, Orders)
            .Select(number => new TaskRequest { Id = $"{(number == 0 ? "acme~" : "")}order-{number}", Capability = "order" });
        await Tasks.SubmitAsync([new TaskRequest { Id = "refund", Capability = "refund" }, .. orders]);
        await Wait.UntilAsync(() => Tasks.CountAsync(new FindTasks { Held = true }), count => count == Orders + 1);

        _capabilities = ["order"];
        var restartedAt = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await _network.RestartAsync();
        var first = await WaitUntilHeldAsync(restartedAt);

        var joinedAt = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await _network.StartNodeAsync();
        var second = await WaitUntilHeldAsync(joinedAt);

        second.Select(CountHolds).ShouldBe(first.Select(task => CountHolds(task) + 1));
        (await Tasks.GetAsync("refund")).IsHeld.ShouldBeTrue();

        static int CountHolds(TaskInfo task) => task.Attempts.Count(attempt => attempt.Problem?.Code == Problem.Held);
    }

    /// <summary>Returns the orders once all were held after this time.</summary>
    private async Task<IReadOnlyList<TaskInfo>> WaitUntilHeldAsync(long time)
    {
        var query = new FindTasks { Held = true, Capability = "order", Limit = Orders };
        return await Wait.UntilAsync(() => Tasks.FindAsync(query), held => held.Count(task => task.AsleepSince > time) == Orders);
    }

    private async Task<int> HoldAsync(TaskContext task)
    {
        var attempt = new AttemptId { TaskId = Tenant.Current.Enter(task.TaskId), Token = (await Tasks.GetAsync(task.TaskId)).Attempts[^1].Token };
        var held = new AttemptResult { Attempt = attempt, Sleeps = true, RetryAfter = 3_600_000, Problem = new Problem(Problem.Held, "") };
        await Tasks.AskAsync<ResultRecorded>(held, default);

        // A result would also count for the next attempt.
        throw new TaskPostponedException(TimeSpan.FromMilliseconds(1), "It is held.");
    }
}
