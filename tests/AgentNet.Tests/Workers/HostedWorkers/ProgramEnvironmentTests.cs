using AgentNet.HostedWorkers;

namespace AgentNet.Tests.HostedWorkers;

public sealed class ProgramEnvironmentTests
{
    [Theory]
    [InlineData("HOME=/root", null)]
    [InlineData("http_proxy=http://proxy", "localhost")]
    [InlineData("HTTPS_PROXY=http://proxy NO_PROXY=.example.com", ".example.com,localhost")]
    [InlineData("http_proxy=http://proxy no_proxy=*", "*")]
    public void A_program_reaches_its_node_without_a_proxy(string ofNode, string? direct)
    {
        var variables = ofNode.Split(' ').Select(one => one.Split('=')).ToDictionary(pair => pair[0], string? (pair) => pair[1]);

        ProgramEnvironment.Prepare(variables, [new("AGENTNET_URL", "http://localhost:8080")]);

        variables.GetValueOrDefault("no_proxy").ShouldBe(direct);
    }

    [Fact]
    public void A_worker_can_replace_the_defaults_for_Python()
    {
        var variables = new Dictionary<string, string?>();

        ProgramEnvironment.Prepare(variables, [new("PYTHONUNBUFFERED", "")]);

        variables["PYTHONUNBUFFERED"].ShouldBe("");
        variables["PYTHONIOENCODING"].ShouldBe("utf-8");
    }
}
