using AgentNet.Gateway;
using AgentNet.Repository.Tests.Docs;
using Microsoft.Extensions.Configuration;
using YamlDotNet.RepresentationModel;

namespace AgentNet.Repository.Tests.Manifests;

public sealed class ComposeTests
{
    private readonly string _file = File.ReadAllText(RepositoryRoot.Find("docs/deploy/compose.yaml"));

    [Fact]
    public void The_page_shows_the_file() => new Page("docs/deploy/hosting.md").Blocks("yaml").ShouldBe([_file]);

    [Theory]
    [InlineData("bash", "docs/deploy/update.sh")]
    [InlineData("csharp", "src/AgentNet.Templates/templates/agentnet/Program.cs")]
    public void The_page_shows_what_runs_in_containers(string language, string file) =>
        new Page("docs/deploy/hosting.md").Blocks(language).ShouldBe([File.ReadAllText(RepositoryRoot.Find(file))]);

    [Fact]
    public void A_node_knows_every_setting_and_has_time_to_stop()
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(_file));
        var program = yaml.Documents[0].RootNode["services"]["shop"];
        var variables = ((YamlMappingNode)program["environment"]).Select(one => KeyValuePair.Create($"{one.Key}".Replace("__", ":"), (string?)$"{one.Value}"));
        var settings = new ConfigurationBuilder().AddInMemoryCollection(variables).Build();

        var node = AgentNetOptions.Read(
            new ConfigurationBuilder().AddConfiguration(settings).AddInMemoryCollection([new("AgentNet:Defaults", TestDefaults.Newest)]).Build());

        AgentNetOptions.Read<GatewayOptions>(settings, GatewayOptions.Section).BehindProxy.ShouldBeTrue();
        settings.GetChildren().Select(section => section.Key).ShouldBe([AgentNetOptions.Section, GatewayOptions.Section]);
        int.Parse($"{program["stop_grace_period"]}".TrimEnd('s')).ShouldBeGreaterThan((int)node.TimeToFinish.TotalSeconds + 25);
    }
}
