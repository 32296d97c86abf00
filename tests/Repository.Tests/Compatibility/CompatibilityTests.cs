using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Repository.Tests.Compatibility;

/// <summary>What a program or a script uses of the last release goes on working. Its public types are compared by the build, see tests/Compatibility/PublicApi.targets.</summary>
[Collection(nameof(ApiNode))]
[Trait("Suite", "Smoke")]
public sealed class CompatibilityTests(ApiNode node)
{
    [Fact]
    public void Commands_flags_and_exit_codes_are_kept() => LastRelease.ShouldBeKept("commands.txt", CommandLines.List());

    [Fact]
    public void Settings_are_kept() => LastRelease.ShouldBeKept("settings.txt", Settings.List());

    [Fact]
    public async Task Routes_parameters_and_fields_are_kept()
    {
        using var http = new HttpClient();
        var document = JsonNode.Parse(await http.GetStringAsync($"{node.Url}/openapi/v1.json"))!;

        LastRelease.ShouldBeKept("routes.txt", Routes.List(document, node.Services.GetRequiredService<EndpointDataSource>()));
    }

    [Fact]
    public void Removals_and_new_requirements_break_programs_but_additions_do_not()
    {
        string[] released = ["ask", "ask --budget", "ask requires ARGUMENT1", "tasks"];
        string[] today = ["ask", "ask --tokens", "ask requires --key", "tasks", "chat", "chat requires ARGUMENT1"];

        LastRelease.FindBroken(released, today).ShouldBe(["gone: ask --budget", "stricter: ask requires --key"]);
    }
}
