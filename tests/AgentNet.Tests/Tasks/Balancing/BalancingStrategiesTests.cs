using AgentNet.Balancing;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Tests.Balancing;

public sealed class BalancingStrategiesTests
{
    private readonly AgentNetOptions _options = new();

    [Fact]
    public void A_capability_may_have_another_strategy_than_the_rest()
    {
        // As a HOCON file names "translate-text".
        _options.Balancing.Capabilities["translatetext"] = "round-robin";

        var strategies = new BalancingStrategies(_options, []);

        strategies.For("translate-text").ShouldBeOfType<RoundRobin>();
        strategies.For("greet").ShouldBeOfType<LeastLoaded>();
    }

    [Fact]
    public void A_program_may_bring_its_own()
    {
        _options.Balancing.Default = "newest";

        new BalancingStrategies(_options, [new Newest()]).For("greet").ShouldBeOfType<Newest>();
    }

    [Theory]
    [InlineData("least-connections", "least-loaded")]
    [InlineData("least_conn", "least-loaded")]
    [InlineData("round_robin", "round-robin")]
    [InlineData("Random", "weighted-random")]
    public void Names_of_other_products_are_known(string name, string strategy) => new BalancingStrategies(_options, []).Find(name)!.Name.ShouldBe(strategy);

    [Fact]
    public void An_unknown_name_is_refused_with_the_known_ones()
    {
        _options.Balancing.Capabilities["greet"] = "cheapest";

        var refusal = Should.Throw<AgentNetException>(() => new BalancingStrategies(_options, [new Newest()]));

        refusal.Code.ShouldBe("invalid-setting");
        refusal.Message.ShouldBe("AgentNet:Balancing:Capabilities:greet is 'cheapest'. Known are newest, least-loaded, round-robin, weighted-round-robin, weighted-random, capability-score, fastest.");
    }

    [Fact]
    public void A_name_with_dots_that_a_HOCON_file_has_taken_apart_is_refused()
    {
        var configuration = new ConfigurationBuilder()
            .AddInMemoryCollection([new("AgentNet:Balancing:Capabilities:statistics:merge", "round-robin")])
            .Build();

        Should.Throw<AgentNetException>(() => AgentNetOptions.Read(configuration)).Message.ShouldBe(
            "'AgentNet:Balancing:Capabilities:statistics' has no value, but settings below it. Put names with dots into quotes.");
    }

    private sealed class Newest : IBalancingStrategy
    {
        public string Name => "newest";

        public double Score(AgentLoad agent) => Version.Parse(agent.Agent.Version).Minor;
    }
}
