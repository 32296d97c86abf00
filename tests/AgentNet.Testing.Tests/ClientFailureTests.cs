using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Testing.Tests;

public sealed class ClientFailureTests
{
    [Fact]
    public async Task The_log_shows_where_the_code_of_a_chat_client_has_failed_but_not_its_message()
    {
        var log = new LogLines();
        var model = new ScriptedModel().AsBuilder().Use((_, _, _, _) => Misbehave()).Build();
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent(model.AsAIAgent(name: "desk")).Services.AddSingleton<ILoggerProvider>(log));

        var task = await network.SubmitAsync<string>("desk", "Hi.", task => task.MaxRetries = 0);

        var problem = (await Should.ThrowAsync<TestNetworkException>(task.ResultAsync)).Problem!;
        problem.Code.ShouldBe("model-failed");
        problem.Message.ShouldEndWith("its client failed with InvalidOperationException. The node's log shows where.");
        log.Text.ShouldContain(nameof(Misbehave));
        log.Text.ShouldNotContain("secret prompt");
    }

    [Theory]
    [InlineData("attempt-outdated", false)]
    [InlineData("till-closed", true)]
    public async Task The_log_reports_a_failure_unless_its_attempt_was_outdated(string code, bool isLogged)
    {
        var log = new LogLines();
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("desk", "desk", Fail).Services.AddSingleton<ILoggerProvider>(log));

        var task = await network.SubmitAsync<string>("desk", "Hi.", task => task.MaxRetries = 0);

        (await Should.ThrowAsync<TestNetworkException>(task.ResultAsync)).Problem!.Code.ShouldBe(code);
        log.Text.Contains("failed at task").ShouldBe(isLogged);

        string Fail(string text) => throw new AgentNetException(code, text);
    }

    private static Task Misbehave() => throw new InvalidOperationException("secret prompt");
}
