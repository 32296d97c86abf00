using AgentNet.Common;
using AgentNet.Gateway.Callers;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>Mistakes in the few lines that make an application durable.</summary>
public sealed class RegistrationTests : IDisposable
{
    private static readonly AIAgent Agent = new TestModel().AsAIAgent(name: "support");

    private readonly TemporaryFolder _folder = new();
    private readonly WebApplicationBuilder _builder;

    public RegistrationTests()
    {
        _builder = TestHost.CreateWebBuilder(_folder.Path, ("AgentNet:Defaults", TestDefaults.Newest));
        _builder.Services.AddKeyedSingleton("support", Agent);
    }

    [Fact]
    public void An_own_key_that_hides_an_added_agent_stops_the_start()
    {
        _builder.AddAgentNet(net => net.AddAgent(Agent));
        Should.Throw<AgentNetException>(Check).Message.ShouldContain("net.MakeDurable(\"support\")");
    }

    [Fact]
    public void With_earlier_defaults_the_log_names_it()
    {
        var log = new LogLines();
        _builder.Configuration["AgentNet:Defaults"] = "0.4";
        _builder.AddAgentNet(net => net.AddAgent(Agent)).Logging.AddProvider(log);
        Check();
        log.Text.ShouldContain("agent-hidden");
    }

    [Fact]
    public void A_later_registration_stops_the_start()
    {
        _builder.AddAgentNet(net => net.MakeDurable("support")).Services.AddKeyedSingleton("support", Agent);
        Should.Throw<AgentNetException>(Check).Code.ShouldBe("agent-hidden");
    }

    [Fact]
    public void An_unknown_key_names_the_known_ones() =>
        Should.Throw<InvalidOperationException>(() => _builder.AddAgentNet(net => net.MakeDurable("suport"))).Message.ShouldContain("keys are: support");

    [Fact]
    public void Tokens_need_a_key() =>
        Should.Throw<AgentNetException>(() => _builder.AddAgentNet(net => net.CarryTokens())).Message.ShouldContain("AgentNet:Seal:Keys");

    [Fact]
    public void A_web_application_finds_its_users_also_through_the_general_builder()
    {
        ((IHostApplicationBuilder)_builder).AddAgentNet(net => net.MakeDurable("support"));
        _builder.Services.ShouldContain(service => service.ServiceType == typeof(RequestUsers));
    }

    public void Dispose() => _folder.Dispose();

    private void Check()
    {
        using var app = _builder.Build();
        app.Services.RunStartChecks();
    }
}
