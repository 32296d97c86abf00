using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tests.Storage;
using Akka.Actor;
using Akka.Actor.Dsl;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Tasks;

public sealed class CoordinatorHealthCheckTests : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("test");
    private readonly StoreFolder _folder = new();
    private readonly FakeTimeProvider _clock = new();
    private readonly GivenCoordinator _coordinator;
    private readonly DatabaseHealthCheck _store;
    private CoordinatorHealthCheck _check;
    private volatile bool _isRefusing;

    public CoordinatorHealthCheckTests()
    {
        var coordinator = _system.ActorOf(actor => actor.Receive<FindTasks>((_, context) =>
            context.Sender.Tell(_isRefusing ? new Problem("coordinator-unavailable", "It cannot write.") : new TasksFound())));
        _coordinator = new GivenCoordinator(coordinator);
        _store = new DatabaseHealthCheck(_folder.CreateStore());
        _check = new CoordinatorHealthCheck(_coordinator, _store, _clock);
    }

    public void Dispose()
    {
        _system.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_node_that_refuses_tasks_is_degraded_at_first_and_then_not_ready()
    {
        (await CheckAfterAsync(seconds: 0)).ShouldBe(HealthStatus.Healthy);

        _isRefusing = true;
        (await CheckAfterAsync(seconds: 15)).ShouldBe(HealthStatus.Degraded);
        (await CheckAfterAsync(seconds: 20)).ShouldBe(HealthStatus.Unhealthy);

        _isRefusing = false;
        (await CheckAfterAsync(seconds: 1)).ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task With_the_defaults_of_0_5_only_a_node_that_was_never_ready_is_unready_for_that()
    {
        _check = new CoordinatorHealthCheck(_coordinator, _store, _clock) { StaysReady = true };
        _isRefusing = true;
        (await CheckAfterAsync(seconds: 0)).ShouldBe(HealthStatus.Unhealthy);

        _isRefusing = false;
        (await CheckAfterAsync(seconds: 1)).ShouldBe(HealthStatus.Healthy);

        _isRefusing = true;
        (await CheckAfterAsync(seconds: 600)).ShouldBe(HealthStatus.Degraded);
    }

    private async Task<HealthStatus> CheckAfterAsync(int seconds)
    {
        _clock.Advance(TimeSpan.FromSeconds(seconds));
        return (await _check.CheckHealthAsync(new HealthCheckContext())).Status;
    }
}
