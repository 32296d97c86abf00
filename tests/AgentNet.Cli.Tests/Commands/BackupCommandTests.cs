using System.Text.Json;
using AgentNet.Storage;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class BackupCommandTests(TestNode node) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_store_is_copied_while_its_node_works_and_restored_elsewhere()
    {
        await node.RunAsync("ask", "greet", "name=Ada", "--id", "in-the-backup");
        (await node.RunAsync("backup", _folder["copy.db"])).ExitCode.ShouldBe(0);
        (await Outcome.OfAsync("restore", _folder["copy.db"], "--data", _folder["restored"])).ExitCode.ShouldBe(0);

        (await Outcome.OfAsync("backup", _folder["stale.db"], "--data", _folder["restored"], "--url", "http://127.0.0.1:1")).Error.ShouldContain("no node runs");

        using var database = new Database(new AgentNetOptions { DataFolder = _folder["restored"] });
        var restored = new CoordinatorJournal(database);
        var tasks = new HashSet<string>();
        for (var turns = await restored.ReadAsync(0); turns.Count > 0; turns = await restored.ReadAsync(turns[^1].Sequence))
            tasks.UnionWith(turns.SelectMany(turn => turn.Events).Select(happened => happened.TaskId));
        tasks.ShouldContain("in-the-backup");
    }

    [Fact]
    public async Task Nothing_is_overwritten()
    {
        File.WriteAllText(_folder["copy.db"], "precious");
        (await node.RunAsync("backup", _folder["copy.db"])).Error.ShouldContain("(store-exists)");
        (await node.RunAsync("restore", _folder["copy.db"])).Error.ShouldContain("(store-exists)");
        File.ReadAllText(_folder["copy.db"]).ShouldBe("precious");
    }

    [Fact]
    public async Task Keep_deletes_old_copies_but_neither_the_new_one_nor_other_files()
    {
        const string fromWrongClock = "agentnet-20990101-000000.backup";
        string[] others = ["agentnet-before-upgrade.backup", "agentnet-20260101-000000.backup.gpg", "mine.txt"];
        foreach (var name in (string[])["agentnet-20260101-000000.backup", "agentnet-20260102-000000.backup", fromWrongClock, .. others]) File.WriteAllText(_folder[name], "");

        var made = JsonElement.Parse((await node.RunAsync("backup", _folder.Path, "--keep", "2", "--json")).Output).GetProperty("path").GetString();

        Directory.GetFiles(_folder.Path).ShouldBe([made!, _folder[fromWrongClock], .. others.Select(name => _folder[name])], ignoreOrder: true);
        (await node.RunAsync("backup", _folder["one.backup"], "--keep", "2")).Error.ShouldContain("(invalid-request)");
    }

    [Theory]
    [InlineData("PGDMP", "", "pg_restore")]
    [InlineData("SQLite format 3", "Host=/no/such/folder", "cannot be restored")]
    public async Task A_damaged_backup_of_another_kind_of_store_is_refused(string signature, string database, string advice)
    {
        File.WriteAllText(_folder["copy"], $"{signature}\0 and more");
        string[] settings = database == "" ? [] : ["--set", $"AgentNet:Database={database}"];

        (await Outcome.OfAsync(["restore", _folder["copy"], "--data", _folder["restored"], .. settings])).Error.ShouldContain(advice);
    }

    [Fact]
    public async Task A_backup_without_the_settings_of_the_node_names_both_kinds_of_store() =>
        (await Outcome.OfAsync("backup", _folder["copy"], "--data", _folder["empty"])).Error.ShouldMatch("--data.*AgentNet:Database");

    [Fact]
    public async Task A_file_that_is_not_a_backup_is_not_restored()
    {
        File.WriteAllText(_folder["copy.db"], "something else");
        (await Outcome.OfAsync("restore", _folder["copy.db"], "--data", _folder["restored"])).ExitCode.ShouldBe(2);
        Directory.GetFiles(_folder["restored"]).ShouldBeEmpty();
    }
}
