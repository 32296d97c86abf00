using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Cli.Tests.Commands;

public sealed class SealCommandTests
{
    [Fact]
    public async Task The_service_opens_a_value_with_the_key_that_the_command_has_created()
    {
        using var folder = new TemporaryFolder();
        var keys = JsonElement.Parse((await Outcome.OfAsync("seal", "keys", "card-vault", "--json")).Output);
        await File.WriteAllTextAsync(folder["card.json"], """{ "holder": "Ada" }""");
        string[] seal = ["seal", "value", "card-vault", $"@{folder["card.json"]}"];
        (await Outcome.OfAsync(seal)).Error.ShouldContain("(no-public-key)");

        var made = await Outcome.OfAsync([.. seal, "--set", $"AgentNet:Seal:PublicKeys:cardvault={keys.GetProperty("publicKey")}"]);

        var builder = TestHost.CreateBuilder(folder.Path, ("AgentNet:Seal:PrivateKeys", $"{keys.GetProperty("privateKey")}"));
        builder.AddAgentNet(_ => { });
        using var host = builder.Build();
        host.Services.GetRequiredService<Sealer>().Open(new Sealed<Card>(made.Output.Trim())).ShouldBe(new Card("Ada"));
    }

    [Fact]
    public async Task The_settings_are_printed_for_a_shell_and_the_private_key_is_not_shown_again()
    {
        (await Outcome.OfAsync("seal", "keys", "card-vault")).Output.ShouldContain("AgentNet__Seal__PublicKeys__cardvault=");

        var key = $"{JsonElement.Parse((await Outcome.OfAsync("seal", "keys", "billing", "--json")).Output).GetProperty("privateKey")}";
        var shown = await Outcome.OfAsync("config", "show", "AgentNet:Seal:PrivateKeys", "--set", $"AgentNet:Seal:PrivateKeys={key}");
        shown.Output.ShouldContain("(hidden)");
    }

    [Fact]
    public async Task An_empty_file_is_refused()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["card.json"], "");

        (await Outcome.OfAsync("seal", "value", "billing", $"@{folder["card.json"]}")).Error.ShouldContain("The value is empty.");
    }

    [Theory]
    [InlineData("invalid-input", "value", "billing", "holder=Ada")]
    [InlineData("invalid-input", "value", "billing", "card.json")]
    [InlineData("invalid-request", "keys", "my billing")]
    public async Task Mistakes_are_refused(string code, params string[] arguments)
    {
        var refused = await Outcome.OfAsync(["seal", .. arguments]);

        refused.ExitCode.ShouldBe(2);
        refused.Error.ShouldContain($"({code})");
    }

    private sealed record Card(string Holder);
}
