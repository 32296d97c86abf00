using AgentNet.People;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Cli.Tests.Commands;

/// <summary>What the name in `agentnet inbox --as` may approve. The user max orders.</summary>
public sealed class ApproverNameTests(ApproverNameTests.Shop shop) : IClassFixture<ApproverNameTests.Shop>
{
    [Theory]
    [InlineData("max")]
    [InlineData("fay")]
    public async Task No_name_can_approve_a_call_that_needs_four_eyes(string name)
    {
        var order = await OrderAsync($"car-{name}", 20_000);

        (await RunAsync("inbox", order, "yes", "--as", name)).Error.ShouldContain("(four-eyes)");
        (await RunAsync("inbox", order, "no", "--as", name)).ExitCode.ShouldBe(0);
    }

    [Fact]
    public async Task The_name_of_the_requester_cannot_approve_for_a_role()
    {
        var order = await OrderAsync("chair", 50);

        (await RunAsync("inbox", order, "YES", "--as", "max")).Error.ShouldContain("(not-allowed)");
        (await RunAsync("inbox", order, "yes", "--as", "fay")).ExitCode.ShouldBe(0);
        (await RunAsync("task", order, "--wait")).Output.ShouldBe("Paid 50.\n");
    }

    private async Task<string> OrderAsync(string id, int amount)
    {
        (await RunAsync("submit", "buy", $"{amount}", "--id", id, "--person", "max")).ExitCode.ShouldBe(0);
        await Wait.UntilAsync(() => RunAsync("inbox"), inbox => inbox.Output.Contains($" {id}."));
        return id;
    }

    private Task<Outcome> RunAsync(params string[] command) => Outcome.OfAsync([.. command, "--data", shop.DataFolder]);

    public sealed class Shop : NodeFixture
    {
        protected override IHost Build()
        {
            var manager = Addressee.Role("manager");
            var builder = TestHost.CreateWebBuilder(DataFolder);
            builder.AddAgentNet(net => net
                .AddAgent("buyer", "buy", (int amount, TaskContext context) => context.CallAsync<string>("pay", new Payment(amount)))
                .AddAgent("bank", "pay", (Payment payment) => $"Paid {payment.Amount}.")
                .AddCallRule("pay", call => CallVerdict.Ask(call.Arguments.Get<int>("amount") > 10_000 ? manager.WithFourEyes() : manager)));
            var app = builder.Build();
            app.MapAgentNet();
            return app;
        }
    }

    private sealed record Payment(int Amount);
}
