using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>Workers in Python and JavaScript with results of 25 MB, in an application that accepts requests of 1 MB.</summary>
[Trait("Speed", "Slow")]
[NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
public sealed class WorkerLimitTests(WorkerLimitTests.Node node) : IClassFixture<WorkerLimitTests.Node>
{
    [TheoryIf(Has.Unix | Has.Python | Has.Node)]
    [InlineData("python", "export")]
    [InlineData("python", "archive")]
    [InlineData("javascript", "export")]
    [InlineData("javascript", "archive")]
    public async Task A_result_over_the_limit_of_the_application_fails_the_task_after_one_run(string language, string name)
    {
        using var worker = new HabitWorker(node, language);

        await worker.BeginAsync(name);

        (await worker.WaitAsync()).ShouldMatch("^payload-too-large: .* 1000000 ");
        worker.Effects.ShouldBe(["export"]);
        worker.Process.Output.ShouldNotContain("Cannot reach");
    }

    public sealed class Node : WorkerNode
    {
        protected override void AddMore(AgentNetBuilder net) =>
            net.Services.Configure<KestrelServerOptions>(kestrel => kestrel.Limits.MaxRequestBodySize = 1_000_000);
    }
}
