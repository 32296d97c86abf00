using AgentNet.Workers.HostedWorkers;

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

    [Theory]
    [InlineData("AgentNet:Seal:Keys:0", "key", false)]
    [InlineData("PGPASSWORD", "p@ss/1", false)]
    [InlineData("DATABASE", "postgresql://app:p%40ss%2F1@database-rw:5432/app", false)]
    [InlineData("POSTGRESQLCONNSTR_shop", "Host=db;Username=app;Password=p@ss/1", false)]
    [InlineData("DSN", "host=db password = 'p@ss/1'", false)]
    [InlineData("REPORTS", "postgresql://reader:other@database-ro:5432/app", true)]
    [InlineData("PATH", "/opt/p@ss/1/bin", true)]
    public void A_program_inherits_neither_settings_nor_the_password_of_the_database(string name, string value, bool isInherited)
    {
        var variables = new Dictionary<string, string?> { [name] = value };

        ProgramEnvironment.Prepare(variables, [new("OWN", value)], password: "p@ss/1");

        variables.ContainsKey(name).ShouldBe(isInherited);
        variables["OWN"].ShouldBe(value);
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
