using System.Text.RegularExpressions;
using AgentNet.Gateway;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Repository.Tests.Docs;

public sealed partial class SettingsTests
{
    [Theory]
    [InlineData("docs/deploy/production.md")]
    [InlineData("docs/security.md")]
    [InlineData("src/AgentNet.Templates/templates/agentnet/README.md")]
    public void A_node_accepts_the_variables_that_a_page_sets(string page)
    {
        var variables = Variable().Matches(File.ReadAllText(Path.Combine(RepositoryRoot.Path, page)))
            .Select(found => KeyValuePair.Create(found.Groups["name"].Value.Replace("__", ":"), (string?)found.Groups["value"].Value.Trim('\''))).ToList();
        variables.ShouldNotBeEmpty();

        var settings = new ConfigurationBuilder().AddInMemoryCollection(variables.DistinctBy(variable => variable.Key)).Build();
        AgentNetOptions.Read<AgentNetOptions>(settings, AgentNetOptions.Section);
        AgentNetOptions.Read<GatewayOptions>(settings, GatewayOptions.Section);
        settings.GetChildren().Select(section => section.Key).Except([AgentNetOptions.Section, GatewayOptions.Section]).ShouldBeEmpty();
    }

    [GeneratedRegex(@"\b(?<name>\w+__\w+)=(?<value>'[^']*'|\S+)")]
    private static partial Regex Variable();
}
