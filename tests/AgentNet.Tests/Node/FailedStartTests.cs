using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Tests.Node;

public sealed class FailedStartTests
{
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IServiceProvider _services = null!;
    private bool _hasFinished;

    [Fact]
    public async Task An_attempt_finishes_with_its_services_if_the_host_fails_to_start()
    {
        using var folder = new TemporaryFolder();
        using var noTenant = Tenant.UseAll();
        var builder = TestHost.CreateBuilder(folder["data"], ("AgentNet:TimeToFinish", "00:01:00"));
        builder.AddAgentNet(net => net.AddAgent("worker", "work", WorkAsync));
        builder.Services.AddHostedService(services => new FailingService(services.GetRequiredService<IHost>(), _begun.Task));
        var host = builder.Build();
        _services = host.Services;

        var failure = await Should.ThrowAsync<InvalidOperationException>(() => host.RunAsync());

        failure.Message.ShouldBe("The migration has failed.");
        _hasFinished.ShouldBeTrue();
    }

    private async Task<string> WorkAsync(string input)
    {
        var shutdown = CoordinatedShutdown.Get(_services.GetRequiredService<ActorSystem>());
        _begun.TrySetResult();
        await Wait.UntilAsync(() => shutdown.ShutdownReason, reason => reason is not null);
        _hasFinished = _services.GetService<TaskClient>() is not null;
        return input;
    }

    private sealed class FailingService(IHost host, Task begun) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            await host.WaitUntilReadyAsync(cancellationToken);
            await host.Services.GetRequiredService<TaskClient>()
                .SubmitAsync(new TaskRequest { Capability = "work", Input = Payload.FromObject("Go.") }, cancellationToken);
            await begun.WaitAsync(TimeSpan.FromMinutes(1), cancellationToken);
            throw new InvalidOperationException("The migration has failed.");
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
