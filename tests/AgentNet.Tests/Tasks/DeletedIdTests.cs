using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Tests.Tasks;

public sealed class DeletedIdTests : IAsyncLifetime
{
    private LocalCluster _network = null!;
    private int _runs;

    private TaskClient Tasks => _network.Get<TaskClient>();

    public async Task InitializeAsync()
    {
        _network = new LocalCluster(net => net.AddAgent("counter", "count", () => Interlocked.Increment(ref _runs)));
        await _network.StartNodeAsync("", ("AgentNet:Defaults", "0.3"));
        await _network.Nodes[0].UntilReadyAsync();
    }

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Fact]
    public async Task The_id_of_an_expired_task_is_refused_with_its_whole_batch()
    {
        await RunAndExpireAsync("old");

        var refusal = await Should.ThrowAsync<AgentNetException>(() => Tasks.SubmitAsync([Request("new"), Request("old")]));

        refusal.Code.ShouldBe("task-deleted");
        refusal.Message.ShouldStartWith("Task 'old' has ended and was deleted");
        (await Tasks.FindAsync(new FindTasks { Limit = 10 })).ShouldBeEmpty();
    }

    [Fact]
    public async Task With_the_first_defaults_an_expired_task_counts_as_existing()
    {
        await _network.RestartAsync(("AgentNet:Defaults", "0.2"));
        await _network.Nodes[0].UntilReadyAsync();
        await RunAndExpireAsync("old");

        var submitted = await Tasks.SubmitAsync([Request("new"), Request("old")]);

        submitted.Select(task => task.Existing).ShouldBe([false, true]);
        await Tasks.WaitAsync("new");
        _runs.ShouldBe(2);
    }

    [Fact]
    public async Task A_sender_that_only_repeats_itself_is_not_refused()
    {
        await RunAndExpireAsync("old");

        await Tasks.SubmitOnceAsync(origin: null, [Request("old"), Request("new")], CancellationToken.None);

        await Tasks.WaitAsync("new");
        _runs.ShouldBe(2);
    }

    [Fact]
    public async Task A_task_is_the_same_at_every_moment_between_its_end_and_its_row()
    {
        await Tasks.RunAsync(Request("same"));

        await Wait.UntilAsync(async () => (await Tasks.SubmitAsync(Request("same"))).Existing && await IsStoredAsync("same"), isStored => isStored);

        (await Tasks.SubmitAsync(Request("same"))).State.ShouldBe(TaskState.Completed);
        _runs.ShouldBe(1);
    }

    private static TaskRequest Request(string id) => new() { Id = id, Capability = "count" };

    private async Task<bool> IsStoredAsync(string id) => await _network.Get<TaskStore>().FindAsync(Tenant.Current.Enter(id)) is not null;

    private async Task RunAndExpireAsync(string id)
    {
        await Tasks.RunAsync(Request(id));
        await Wait.UntilAsync(() => IsStoredAsync(id), isStored => isStored);
        await _network.Get<TaskStore>().DeleteAsync(DateTimeOffset.UtcNow.AddDays(1));
        await Wait.UntilAsync(() => Tasks.FindAsync(new FindTasks { Ids = { id }, Limit = 1 }), found => found.Count == 0);
    }
}
