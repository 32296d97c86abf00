namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class CostsCommandTests(TestNode node)
{
    [Fact]
    public async Task Days_without_costs_are_named_in_each_format()
    {
        string[] command = ["costs", "--by", "person", "--since", "2020-01-01", "--until", "2020-01-31"];

        (await node.RunAsync(command)).Error.ShouldContain("No model was used from 2020-01-01 to 2020-01-31.");
        (await node.RunAsync([.. command, "--json"])).Output.ShouldContain("\"lastDay\": \"2020-01-31\"");
        (await node.RunAsync([.. command, "--csv"])).Output.ShouldStartWith("person,tenant,requests,");
    }

    [Fact]
    public async Task Hours_are_refused_with_what_to_write() => (await node.RunAsync("costs", "--since", "2h")).Error.ShouldContain("Use 1d for today");
}
