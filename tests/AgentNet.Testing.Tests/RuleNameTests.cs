using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Testing.Tests;

/// <summary>The start compares the names in rules with the tools of the program.</summary>
public sealed class RuleNameTests : IDisposable
{
    private readonly LogLines _log = new();
    private readonly ScriptedModel _model = new();
    private int _creations;

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData("pay")]
    [InlineData("crm.search")]
    [InlineData("crm.*")]
    [InlineData("look")]
    [InlineData("place_order")]
    [InlineData("place_*")]
    [InlineData("sign")]
    [InlineData("lawyer")]
    [InlineData("remote")]
    [InlineData("file_memory_write")]
    [InlineData("*")]
    public async Task A_known_tool_lets_the_node_start(string name)
    {
        await using var network = await StartAsync(net => Guard(net, name));

        _log.Text.ShouldNotContain("matches no tool");
    }

    [Theory]
    [InlineData("create_order", "")]
    [InlineData("place_ordr", "did you mean 'place_order'? Correct the name")]
    [InlineData("Place_Order", "did you mean 'place_order'?")]
    [InlineData("crm_search", "did you mean 'crm.search'?")]
    [InlineData("erp.*", "MarkToolsOptional(\"erp.*\")")]
    [InlineData("bank", "")]
    [InlineData("web_search", "")]
    public async Task Any_other_name_stops_the_start(string name, string advice)
    {
        var refused = await Should.ThrowAsync<AgentNetException>(() => StartAsync(net => Guard(net, name)));

        refused.Code.ShouldBe("rule-unmatched");
        refused.Message.ShouldStartWith($"The call rule for '{name}' matches no tool.");
        refused.Message.ShouldContain(advice);
    }

    [Fact]
    public async Task The_guard_against_injection_is_checked_as_leniently_as_it_matches()
    {
        var refused = await Should.ThrowAsync<AgentNetException>(
            () => StartAsync(net => net.AskAfterUntrusted(approver: null, "PlaceOrders", "send_mail", "wire")));

        refused.Message.Split('\n').Select(line => line.Split('\'')[1]).ShouldBe(["send_mail", "wire"]);
    }

    [Fact]
    public async Task With_earlier_defaults_the_log_warns()
    {
        await using var network = await StartAsync(net => Guard(net, "create_order"), "0.3");

        _log.Text.ShouldContain("The call rule for 'create_order' matches no tool.");
    }

    [Theory]
    [InlineData("erp.delete")]
    [InlineData("erp.*")]
    public async Task A_rule_for_an_optional_tool_applies_once_that_exists(string optional)
    {
        await using var network = await StartAsync(net => Guard(net, "erp.delete").MarkToolsOptional(optional)
            .AddAgent("runner", "run", (TaskContext context) => context.CallAsync<int>("erp.delete", 17)));
        network.Fake<int, int>("erp.delete", id => id);

        (await Should.ThrowAsync<TestNetworkException>(network.RunAsync<int>)).Problem!.Code.ShouldBe("not-allowed");
    }

    [Fact]
    public async Task Another_optional_tool_excuses_nothing()
    {
        await Should.ThrowAsync<AgentNetException>(() => StartAsync(net => Guard(net, "erp.*").MarkToolsOptional("erp.delete")));
        await Should.ThrowAsync<ArgumentException>(() => StartAsync(net => net.MarkToolsOptional()));
    }

    [Fact]
    public async Task An_agent_that_needs_a_task_is_named_as_a_possible_cause()
    {
        var refused = await Should.ThrowAsync<AgentNetException>(() => StartAsync(net => Guard(net, "greet")
            .AddAgent("greeter", services => _model.AsAIAgent(services.GetRequiredService<TaskContext>().Person, tools: [Tool("greet")]))));

        refused.Message.ShouldContain("The tools of 'greeter' are unknown");
    }

    [Fact]
    public async Task No_agent_is_created_for_a_name_that_is_known_or_optional()
    {
        await using var network = await StartAsync(net => Guard(Guard(net, "pay"), "erp.delete").MarkToolsOptional("erp.*"));

        _creations.ShouldBe(0);
    }

    private static AgentNetBuilder Guard(AgentNetBuilder net, string name) => net.AddCallRule(name, _ => CallVerdict.Refuse("Never."));

    private static AIFunction Tool(string name) => AIFunctionFactory.Create(() => "Done.", name);

    private Task<TestNetwork> StartAsync(Action<AgentNetBuilder> configure, string defaults = TestDefaults.Newest) => TestNetwork.StartAsync(
        net =>
        {
            net.Services.AddSingleton<ILoggerProvider>(_log);
            net.AddAgent("bank", "pay", (int amount) => amount).AddAgent("desk", CreateTeam);
            net.AddAgent(_model.AsAIAgent(name: "clerk", tools: [Tool("look"), new HostedWebSearchTool()]), options =>
            {
                options.Tools = ["crm.search"];
                options.Memory = MemoryScope.Person;
            });
            configure(net);
        },
        new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = defaults } });

    private AIAgent CreateTeam(IServiceProvider services)
    {
        _creations++;
        var lawyer = _model.AsAIAgent(name: "lawyer", tools: [Tool("sign")]);
        var buyer = _model.AsAIAgent(name: "buyer", tools: [Tool("place_order").FormerlyNamed("create_order"), lawyer.AsAIFunction()]);
        var triage = _model.AsAIAgent(name: "triage");
        AIAgent[] others = [buyer, services.GetRequiredKeyedService<AIAgent>("remote"), services.GetRequiredKeyedService<AIAgent>("bank")];
        return AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoffs(triage, others).Build().AsAIAgent();
    }
}
