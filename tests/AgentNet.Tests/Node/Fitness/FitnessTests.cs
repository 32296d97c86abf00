using System.Collections.Concurrent;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Diagnosis;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tasks;
using Akka.Actor;
using Akka.Hosting;

namespace AgentNet.Tests.Node.Fitness;

public sealed class FitnessTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    [NotUnder(Profile.Tight, "A node runs only 20 attempts at once.")]
    public async Task Synchronous_methods_that_block_leave_the_thread_pool_to_others()
    {
        using var released = new ManualResetEventSlim();
        ConcurrentQueue<bool> onPool = [];
        await using var network = await LocalCluster.StartAsync(nodes: 1, net => net.AddAgent("legacy", "legacy", (int _) =>
        {
            onPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
            return released.Wait(Limit);
        }));

        var calls = Task.WhenAll(Enumerable.Range(0, 40).Select(number => network.Get<TaskClient>().CallAsync<bool>("legacy", number)));
        await Wait.UntilAsync(() => Task.FromResult(onPool.Count), count => count == 40);
        released.Set();

        (await calls).ShouldAllBe(wasReleased => wasReleased);
        onPool.Count(isPool => isPool).ShouldBeLessThanOrEqualTo(16);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    [NotUnder(Profile.Oldest, "Earlier defaults leave threads on a drained node.")]
    public async Task The_threads_of_a_drained_node_continue_on_another()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 2, net => net.AddAgent("clerk", "where", (int _) => net.Configuration["AgentNet:Name"]));
        await Wait.UntilAsync(AskThreadsAsync, nodes => nodes.Contains("n1"));

        await network.Get<IRequiredActor<Attempts>>().ActorRef.Ask<AttemptsFinished>(new FinishAttempts(), Limit);

        (await Wait.UntilAsync(AskThreadsAsync, nodes => !nodes.Contains("n1"))).Distinct().ShouldBe(["n2"]);

        Task<string?[]> AskThreadsAsync() => Task.WhenAll(
            Enumerable.Range(0, 10).Select(thread => network.Get<TaskClient>(1).CallAsync<string>("where", 0, new() { Agent = $"clerk@t{thread}" })));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    [NotUnder(Profile.Tenant, "Only operators can ask for a diagnosis.")]
    public async Task Another_node_names_a_writer_that_keeps_failing_with_the_reason_of_the_database()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 2, net => net.AddAgent("echo", "echo", (string text) => text));
        using var diagnosis = new NetworkDiagnosis(network.Get<ActorSystem>(1), network.Get<AgentRegistry>(1), network.Get<TaskClient>(1), TimeProvider.System);
        var writers = network.Get<BackgroundWriters>();
        await network.Get<Database>().WriteAsync([$"ALTER TABLE tasks RENAME TO misplaced_tasks"]);
        await network.Get<TaskClient>().CallAsync<string>("echo", "hello");

        await Wait.UntilAsync(() => Task.FromResult(writers.FindFailing().Count()), count => count > 0);
        var findings = await Wait.UntilAsync(() => diagnosis.FindAsync(), all => all.Any(IsOfEndedTasks));

        findings.Single(IsOfEndedTasks).Detail.ShouldMatch("no such table: tasks|\"tasks\" does not exist");
        await network.Get<Database>().WriteAsync([$"ALTER TABLE misplaced_tasks RENAME TO tasks"]);
        await Wait.UntilAsync(() => diagnosis.FindAsync(), all => !all.Any(IsOfEndedTasks));

        static bool IsOfEndedTasks(Finding finding) => finding is { Rule: "writer-failing", Summary: "n1 cannot write ended and sleeping tasks" };
    }
}
