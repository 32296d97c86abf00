using System.Security.Cryptography;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Tests.Tasks;

/// <summary>A backlog of 3 MB, for a coordinator that may keep 1 MB.</summary>
[NotUnder(Profile.Tenant, "A tenant's statistics lack the bytes of the backlog, and its limit may be smaller than the backlog.")]
public sealed class BacklogTests : IAsyncLifetime
{
    private const int Count = 200;
    private const int Limit = 1_000_000;

    private static readonly (string, string) SmallNode = ("AgentNet:Tasks:MaxOpenBytes", $"{Limit}");

    private readonly TaskCompletionSource _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LocalCluster _network;

    public BacklogTests() => _network = new(net => net
        .AddAgent("echo", "echo", (string text) => text)
        .AddAgent("gate", "gate", async (CancellationToken stop) =>
        {
            await _gate.Task.WaitAsync(stop);
            return true;
        }));

    private TaskClient Tasks => _network.Get<TaskClient>();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Theory]
    [InlineData(500_000, false)]
    [InlineData(50, false)]
    [InlineData(500_000, true)]
    public async Task A_smaller_node_opens_it_and_works_it_off(int eventsPerSnapshot, bool isSealed)
    {
        (string, string)[] settings =
        [
            ("AgentNet:Tasks:EventsPerSnapshot", $"{eventsPerSnapshot}"), ("AgentNet:TimeToFinish", "1s"),
        ];
        if (isSealed) settings = [.. settings, ("AgentNet:Seal:Keys:0", Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)))];
        await StartAsync(settings);
        await Tasks.SubmitAsync([.. Enumerable.Range(0, Count).Select(TaskOf)]);
        (await Tasks.GetStatisticsAsync()).OpenBytes.ShouldBeGreaterThan(Count * 15_000);

        await _network.RestartAsync([.. settings, SmallNode]);
        await _network.Nodes[0].UntilReadyAsync();

        (await Tasks.GetStatisticsAsync()).OpenBytes.ShouldBeLessThan(Limit / 2);
        await WorkOffAsync();
    }

    [Fact]
    public async Task A_small_node_accepts_it_and_keeps_it_across_a_restart()
    {
        (string, string)[] settings = [SmallNode, ("AgentNet:Tasks:EventsPerSnapshot", "50"), ("AgentNet:TimeToFinish", "1s")];
        await StartAsync(settings);

        foreach (var some in Enumerable.Range(0, Count).Select(TaskOf).Chunk(40))
        {
            await Tasks.SubmitAsync(some);
            await Wait.UntilAsync(() => Tasks.GetStatisticsAsync(), statistics => statistics.OpenBytes <= Limit / 2);
        }

        await _network.RestartAsync(settings);
        await _network.Nodes[0].UntilReadyAsync();
        await WorkOffAsync();
    }

    [Fact]
    public async Task A_stream_reads_its_turns_in_small_pages()
    {
        // With the snapshots and the retention of the profile "tight", the turns may be deleted before they are read.
        await StartAsync(
        [
            ("AgentNet:TimeToFinish", "1s"), ("AgentNet:Tasks:MaxOpen", "1000"),
            ("AgentNet:Tasks:EventsPerSnapshot", "500000"), ("AgentNet:Tasks:Retention", "1d"),
        ]);
        foreach (var some in Enumerable.Range(0, 3 * Count).Select(TaskOf).Chunk(Count)) await Tasks.SubmitAsync(some);

        var page = await _network.Get<CoordinatorJournal>().ReadAsync(after: 0);

        page.Sum(turn => turn.CalculateSize()).ShouldBeInRange(4 << 20, 6 << 20);
    }

    private static string TextOf(int number) => $"{number}".PadRight(15_000, 'x');

    private static TaskRequest TaskOf(int number) =>
        new() { Id = $"task-{number}", Capability = "echo", Input = Payload.FromObject(TextOf(number)), Dependencies = { "gate" } };

    private async Task StartAsync((string, string)[] settings)
    {
        await _network.StartNodeAsync("", settings);
        await _network.Nodes[0].UntilReadyAsync();
        await Tasks.SubmitAsync(new TaskRequest { Id = "gate", Capability = "gate" });
    }

    private async Task WorkOffAsync()
    {
        (await Tasks.SubmitAsync(TaskOf(0))).Existing.ShouldBeTrue();
        _gate.SetResult();

        for (var number = 0; number < Count; number++)
            (await Tasks.ReadAsync<string>((await Tasks.WaitAsync($"task-{number}")).Result)).ShouldBe(TextOf(number));
        (await Tasks.SubmitAsync(TaskOf(0))).Existing.ShouldBeTrue();
        (await Should.ThrowAsync<AgentNetException>(() => Tasks.SubmitAsync(new TaskRequest(TaskOf(1)) { Id = "task-0" }))).Code.ShouldBe("duplicate-id");
        (await Tasks.GetStatisticsAsync()).OpenBytes.ShouldBe(0);
    }
}
