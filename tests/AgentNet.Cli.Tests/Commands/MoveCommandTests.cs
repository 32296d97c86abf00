using System.Text.Json;
using AgentNet.Storage;

namespace AgentNet.Cli.Tests.Commands;

public sealed class MoveCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public MoveCommandTests()
    {
        using var database = new Database(new AgentNetOptions { DataFolder = _folder["old"] });
        database.Initialize();
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_store_moves_once_and_the_old_copy_can_be_reopened()
    {
        var moved = JsonElement.Parse((await RunAsync("move", "--to", _folder["new"], "--json")).Output);
        moved.GetProperty("tables").GetProperty("settings").GetInt32().ShouldBe(1);
        moved.GetProperty("wasDone").GetBoolean().ShouldBeFalse();

        var again = await Outcome.OfAsync("move", "--from", _folder["old"], "--data", _folder["new"]);
        again.ExitCode.ShouldBe(0);
        again.Output.ShouldContain("already");

        (await RunAsync("move", "--to", _folder["third"])).Error.ShouldContain("(store-moved)");
        var doctor = await RunAsync("doctor");
        doctor.ExitCode.ShouldBe(1);
        doctor.Output.ShouldContain($"has moved to the folder {_folder["new"]}");

        (await RunAsync("move", "reopen")).Output.ShouldContain($"Never start a node on the folder {_folder["new"]}");
        (await RunAsync("move", "--to", _folder["new"])).Error.ShouldContain("a copy of this store");
    }

    [Theory]
    [InlineData("Name the new place")]
    [InlineData("takes a data folder", "--to", "")]
    [InlineData("takes a data folder", "--to", "replicated")]
    [InlineData("needs an address", "--to", "folder", "--to-schema", "agents")]
    [InlineData("nothing to reopen", "reopen")]
    [InlineData("Only a replicated store", "assist")]
    [InlineData("neither a folder", "--to", "postgress://shop:SECRET@db/shop?sslmode=require")]
    [InlineData("neither a folder", "--from", "shop:SECRET@db/shop")]
    [InlineData("The target cannot be opened", "--to", "Host=/no/such/folder;Password=SECRET")]
    public async Task A_mistake_ends_with_2_and_shows_no_password(string advice, params string[] arguments)
    {
        var outcome = await RunAsync(["move", .. arguments]);

        outcome.ExitCode.ShouldBe(2);
        outcome.Error.ShouldContain(advice);
        outcome.Error.ShouldNotContain("SECRET");
    }

    [Fact]
    public async Task A_missing_source_and_a_move_to_the_same_place_create_nothing()
    {
        (await Outcome.OfAsync("move", "--from", _folder["none"], "--to", _folder["new"])).Error.ShouldContain("There is no store");
        (await RunAsync("move", "--to", _folder["old"])).Error.ShouldContain("are both");
        Directory.GetDirectories(_folder.Path).ShouldBe([_folder["old"]]);
    }

    [Fact]
    public async Task A_target_that_cannot_be_written_ends_with_1() =>
        (await RunAsync("move", "--to", _folder.Write("file", "no folder"))).ExitCode.ShouldBe(1);

    private Task<Outcome> RunAsync(params string[] command) => Outcome.OfAsync([.. command, "--data", _folder["old"]]);
}
