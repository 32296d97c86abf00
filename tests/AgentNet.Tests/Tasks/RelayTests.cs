using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Tests.Workflows;
using Akka.Actor;

namespace AgentNet.Tests.Tasks;

/// <summary>Three nodes, of which the last has a relay.</summary>
[Trait("Speed", "Slow")]
public sealed class RelayTests : IAsyncLifetime, IDisposable
{
    private const int OtherTasks = 200;

    private readonly LocalCluster _network = new(net => EventCounter.AddTo(net.AddAgent<EchoAgent>()));
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(3));

    private TaskClient First => _network.Get<TaskClient>();

    private TaskClient Last => _network.Get<TaskClient>(_network.Nodes.Count - 1);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _network.DisposeAsync();

    public void Dispose() => _limit.Dispose();

    [Fact]
    public async Task A_node_receives_only_the_events_that_it_waits_for()
    {
        await StartAsync(relays: 2);
        await Wait.UntilAsync(() => EventCounter.IsPaused(_network.Get<ActorSystem>(2)));
        var begin = await Last.GetPositionAsync(after: null, _limit.Token);
        var tree = ReadAsync(Last.FollowTaskAsync("own", begin, _limit.Token));
        var submissions = Last.FollowSubmissionsAsync(Tenant.Current.EnterReceiver("echo@ada"), begin.Turn, _limit.Token).GetAsyncEnumerator();
        var submitted = submissions.MoveNextAsync().AsTask();
        await First.SubmitAsync(OwnBehindGate());
        var result = Last.WaitAsync("own", _limit.Token);

        var (relay, last) = await CountAsync(OtherTasks);

        relay.ShouldBeGreaterThanOrEqualTo(3 * OtherTasks);
        last.ShouldBeLessThan(5);
        submitted.IsCompleted.ShouldBeFalse();

        await First.RunAsync(new TaskRequest(Echo("child")) { ParentId = "own", Agent = "echo@ada" }, _limit.Token);
        await First.StartAsync("gate");
        (await result).State.ShouldBe(TaskState.Completed);
        (await submitted).ShouldBeTrue();
        var all = await ReadAsync(First.FollowAsync(begin, _limit.Token));
        (await tree).ShouldBe(all.Where(happened => happened.TaskId is "own" or "child"));

        // A reader of all tasks also gets those that its node has skipped.
        (await ReadAsync(Last.FollowAsync(begin, _limit.Token))).ShouldBe(all);
    }

    [Fact]
    [NotUnder(Profile.Tight, "It compares the stream with the journal, which then has only the last 40 events.")]
    public async Task Streams_and_waits_continue_when_the_node_of_the_relay_and_the_coordinator_stops()
    {
        await StartAsync(relays: 1);
        var begin = await Last.GetPositionAsync(after: null, _limit.Token);
        var tree = ReadAsync(Last.FollowTaskAsync("own", begin, _limit.Token));
        await Last.SubmitAsync(OwnBehindGate());
        var results = Task.WhenAll(_network.Get<TaskClient>(1).WaitAsync("own", _limit.Token), Last.WaitAsync("own", _limit.Token));

        using var first = _network.Nodes[0];
        _network.Nodes.Remove(first);
        var stopped = first.StopAsync();
        for (var number = 0; number < 10 || !stopped.IsCompleted; number++)
        {
            var child = new TaskRequest(Echo($"child-{number}")) { ParentId = "own" };
            await Retry.WhileUnavailableAsync(() => Last.RunAsync(child, _limit.Token), _limit.Token);
        }

        await Retry.WhileUnavailableAsync(() => Last.StartAsync("gate"), _limit.Token);

        (await results).ShouldAllBe(result => result.State == TaskState.Completed);
        (await tree).ShouldBe((await ReadAsync(First.FollowAsync(begin, _limit.Token))).Where(happened => happened.TaskId is not ("" or "gate")));
    }

    [Fact]
    [NotUnder(Profile.Tenant, "It moves agents, which only an operator may do.")]
    public async Task A_workflow_runs_on_a_node_that_has_a_relay()
    {
        await StartAsync(relays: 2);
        await _network.Get<AgentClient>(2).MoveAsync($"{_network.Get<AgentNetOptions>().Service}-workflows", "n3");
        var request = WorkflowNode.ToTask("run", """
              - { id: first, capability: echo, input: hello }
              - { id: second, capability: echo, input: "${stages.first.result}" }
            """);

        var run = await First.RunAsync(request, _limit.Token);

        (await First.ReadAsync<string>(run.Result)).ShouldBe("hello");
    }

    private async Task StartAsync(int relays)
    {
        for (var node = 0; node < 3; node++)
        {
            // On a busy machine, a relay must not count as unreachable.
            await _network.StartNodeAsync("", ("AgentNet:Tasks:Relays", $"{relays}"), ("akka:cluster:failure-detector:acceptable-heartbeat-pause", "20s"));
            await _network.Nodes[node].UntilReadyAsync();
        }

        await Wait.UntilAsync(() => _network.Get<TaskResults>(2).Relay is not null);
    }

    /// <summary>Runs tasks on the second node, and returns how many events it and the last node have received meanwhile.</summary>
    private async Task<(long Relay, long Last)> CountAsync(int others)
    {
        var (relay, last) = (Received(1), Received(2));
        foreach (var some in Enumerable.Range(0, others).Chunk(10))
            await Task.WhenAll(some.Select(_ => _network.Get<TaskClient>(1).RunAsync(Echo(""), _limit.Token)));
        return (Received(1) - relay, Received(2) - last);

        long Received(int node) => EventCounter.Read(_network.Get<ActorSystem>(node));
    }

    /// <summary>Reads a stream up to the end of the task "own".</summary>
    private static async Task<List<(EventId Id, string TaskId, TaskEvent.KindOneofCase Kind)>> ReadAsync(Task<IAsyncEnumerable<TaskEvent>> stream)
    {
        List<(EventId, string, TaskEvent.KindOneofCase)> events = [];
        await foreach (var happened in await stream)
        {
            events.Add((happened.Id, happened.TaskId, happened.KindCase));
            if (happened is { TaskId: "own", Ended: not null }) break;
        }

        return events;
    }

    private static TaskRequest Echo(string id) => new(TaskClient.CreateRequest("echo", "hello", typeof(string), options: null)) { Id = id };

    /// <summary>The task "own" stays open until the test starts "gate".</summary>
    private static TaskRequest[] OwnBehindGate() =>
        [new(Echo("gate")) { StartAt = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds() }, new(Echo("own")) { Dependencies = { "gate" } }];

    [Agent("echo")]
    private sealed class EchoAgent
    {
        [Capability("echo")]
        public string Echo(string text) => text;
    }
}
