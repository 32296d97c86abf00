using System.Text;
using AgentNet.Storage;
using AgentNet.Storage.Moving;
using LinqToDB.Data;
using static AgentNet.Tests.Storage.Moving.MovingStores;

namespace AgentNet.Tests.Storage.Moving;

/// <summary>The second place is PostgreSQL under that profile.</summary>
public sealed class MoveStoreTests : IDisposable
{
    private readonly MovingStores _stores = new();

    public static TheoryData<string> Releases => TablesTests.ReleaseCommits;

    private AgentNetOptions First => _stores.First;

    private AgentNetOptions Second => _stores.Second;

    public void Dispose() => _stores.Dispose();

    [Fact]
    public void Each_row_of_each_table_moves_there_and_back_and_only_one_copy_opens()
    {
        _stores.Fill();
        var rows = Read(First);
        rows.Select(row => row.Split(':')[0]).Distinct().ShouldBe(Tables.Names.Except(NodeStore.TableNames), ignoreOrder: true);

        Move(First, Second).Rows.ShouldBe(rows.Count - 1, "all but the format");
        Read(Second).ShouldBe(rows);
        (FindRefusal(First), FindRefusal(Second)).ShouldBe(("store-moved", null));

        Run(Second, "DELETE FROM scores");
        Move(Second, First);
        Read(First).ShouldBe(rows.Where(row => !row.StartsWith("scores", StringComparison.Ordinal)));
        (FindRefusal(First), FindRefusal(Second)).ShouldBe((null, "store-moved"));
    }

    [Fact]
    public void Nodes_and_the_settings_of_a_place_stay_behind()
    {
        _stores.Fill();
        Run(First, "INSERT INTO settings VALUES ('standby-slot', 'east'), ('deployed', ''), ('write-mark 1', '1'), ('lock-space', '7'), ('formed', 'x')");

        Move(First, Second);

        Use(Second, db => db.Execute<long>("SELECT (SELECT COUNT(*) FROM nodes) + (SELECT COUNT(*) FROM node_certificates)")).ShouldBe(0);
        foreach (var name in (string[])["standby-slot", "deployed", "write-mark 1", "formed"]) Use(Second, db => db.FindSetting(name)).ShouldBeNull();
        Use(Second, db => db.FindSetting("lock-space")).ShouldNotBe("7");
    }

    [Fact]
    public void The_journal_never_uses_a_number_twice()
    {
        _stores.Fill();
        Run(First, "DELETE FROM journal WHERE ordering = 100");

        Move(First, Second);
        AddEntry(Second).ShouldBe(101);
        Run(Second, "DELETE FROM journal WHERE ordering = 101");
        Move(Second, _stores.Folder("third"));
        AddEntry(_stores.Folder("third")).ShouldBe(102);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_interrupted_move_continues_and_only_the_source_opens_meanwhile(bool startsInProfile)
    {
        _stores.Fill();
        _stores.AddScores(StoreCopier.BatchRows + 2000);
        var rows = Read(First);
        if (startsInProfile) Move(First, Second);
        var (source, target) = startsInProfile ? (Second, _stores.Folder("third")) : (First, Second);

        Interrupt(source, target, progress => progress.Rows == StoreCopier.BatchRows + 1000);
        (FindRefusal(source), FindRefusal(target)).ShouldBe((null, "store-incomplete"));

        Move(source, target).KeptRows.ShouldBeInRange(StoreCopier.BatchRows, StoreCopier.BatchRows + 100);
        Read(target).ShouldBe(rows);
        Move(source, target).WasDone.ShouldBeTrue();
    }

    [Fact]
    public void A_source_that_was_used_after_an_interruption_is_copied_as_it_is_now()
    {
        _stores.Fill();
        Interrupt(First, Second, progress => progress.IsVerifying);
        Run(First, "UPDATE scores SET value = 7; DELETE FROM costs; UPDATE settings SET value = 'new' WHERE name = ''");
        _stores.AddScores(3);
        var rows = Read(First);

        Move(First, Second);

        Read(Second).ShouldBe(rows);
    }

    [Fact]
    public void A_move_that_has_died_between_closing_the_source_and_opening_the_target_finishes()
    {
        _stores.Fill();
        var rows = Read(First);
        Move(First, Second);
        using (var target = new Database(Second)) target.Write((target.Read(MoveMark.Find)! with { State = MoveState.Arriving }).Save());

        RefusalOf(First, _stores.Folder("third")).Code.ShouldBe("store-moved");
        Move(First, Second).WasDone.ShouldBeFalse();

        Read(Second).ShouldBe(rows);
        (FindRefusal(First), FindRefusal(Second)).ShouldBe(("store-moved", null));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_difference_after_the_copy_is_found(bool isInSource)
    {
        _stores.Fill();
        var isChanged = false;

        var failure = Should.Throw<AgentNetException>(() => Move(First, Second, progress =>
        {
            if (progress.IsVerifying && !isChanged) Run(isInSource ? First : Second, "UPDATE tasks SET labels = 'changed' WHERE number = 1");
            isChanged = progress.IsVerifying;
        }));

        failure.Message.ShouldContain("The table tasks");
        (failure.Code, FindRefusal(First), FindRefusal(Second)).ShouldBe(("copy-failed", null, "store-incomplete"));
    }

    [Fact]
    public void A_store_that_a_node_uses_does_not_move()
    {
        FindRefusal(Second).ShouldBeNull();
        using var database = new Database(Second);
        using var node = new StoreLock(database);
        node.Take(formsNetwork: true);

        RefusalOf(Second, First).Code.ShouldBe("store-in-use");
        Directory.Exists(First.DataFolder).ShouldBeFalse();
    }

    [Fact]
    public void A_node_that_has_opened_the_store_before_gets_it_neither_during_the_move_nor_afterwards()
    {
        using var database = new Database(Second);
        database.Initialize();
        using var node = new StoreLock(database);

        Move(Second, First, _ => node.TryTake(formsNetwork: false).ShouldBeFalse());

        Should.Throw<AgentNetException>(() => Wait.UntilAsync(() => node.TryTake(formsNetwork: true), isTaken => isTaken)).Code.ShouldBe("store-moved");
    }

    [Fact]
    public void A_store_with_a_standby_does_not_move()
    {
        _stores.Fill();
        Run(First, "INSERT INTO settings VALUES ('standby-lease', '60000')");
        RefusalOf(First, Second).Message.ShouldContain("agentnet standby disable");
    }

    [Fact]
    public void Another_store_in_the_target_stays_unless_it_is_to_be_replaced_in_PostgreSQL()
    {
        _stores.Fill();
        var rows = Read(First);
        FindRefusal(Second).ShouldBeNull();
        var other = Read(Second);

        RefusalOf(First, Second).Code.ShouldBe("store-exists");
        Read(Second).ShouldBe(other);

        var failure = Record.Exception(() => Move(First, Second, replaces: true));
        (failure is null).ShouldBe(TestProfile.Has(Profile.Postgres));
        Read(Second).ShouldBe(failure is null ? rows : other);
    }

    [Fact]
    public void A_newer_copy_of_the_store_is_not_replaced()
    {
        _stores.Fill();
        var backup = _stores.Folder("backup");
        Directory.CreateDirectory(backup.DataFolder);
        foreach (var file in Directory.GetFiles(First.DataFolder)) File.Copy(file, Path.Combine(backup.DataFolder, Path.GetFileName(file)));
        Move(First, Second);
        Run(Second, "INSERT INTO journal(created, deleted, persistence_id, sequence_number, message) SELECT created, deleted, 'later', 1, message FROM journal LIMIT 1");
        var newer = Read(Second);

        Should.Throw<AgentNetException>(() => Move(backup, Second, replaces: true)).Message.ShouldContain("a newer copy");

        Read(Second).ShouldBe(newer);
    }

    [Fact]
    public void The_unfinished_copy_of_another_store_is_not_continued()
    {
        _stores.Fill();
        Interrupt(First, Second, progress => progress.IsVerifying);
        FindRefusal(_stores.Folder("other")).ShouldBeNull();

        RefusalOf(_stores.Folder("other"), Second).Code.ShouldBe("store-exists");
        RefusalOf(Second, _stores.Folder("third")).Code.ShouldBe("store-incomplete");
    }

    [Theory]
    [InlineData("CREATE TABLE later(id TEXT); INSERT INTO settings VALUES ('table later', '')", "later")]
    [InlineData("ALTER TABLE tasks ADD COLUMN later TEXT", "tasks.later")]
    [InlineData("UPDATE settings SET value = '99' WHERE name = 'format'", "format 99")]
    public void What_a_later_release_has_added_is_not_left_behind_in_silence(string change, string named)
    {
        FindRefusal(Second).ShouldBeNull();
        Run(Second, change);

        var refusal = RefusalOf(Second, First);

        refusal.Code.ShouldBe("store-format");
        refusal.Message.ShouldContain(named);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void The_store_of_a_release_keeps_its_format_and_that_release_refuses_the_old_copy(string release)
    {
        _stores.Unpack(release);
        var format = Use(First, db => db.FindSetting("format"));

        Move(First, Second);
        Use(Second, db => db.FindSetting("format")).ShouldBe(format);
        Use(Second, db => db.FindSetting(DefaultsStore.ReleaseSetting)).ShouldBe(AgentNet.Storage.Releases.NameOf(release)[..3]);
        int.Parse(Use(First, db => db.FindSetting("format"))!).ShouldBeGreaterThan(Formats.Newest);

        new StoreMover(_ => { }, default).Reopen(First);
        FindRefusal(First).ShouldBeNull();
        Read(Second).ShouldBe(Read(First));
    }

    [Fact]
    public void A_backup_of_SQLite_and_one_of_the_profile_are_restored_to_the_other_kind()
    {
        _stores.Fill();
        Run(First, "DELETE FROM journal WHERE ordering = 100");
        var rows = Read(First);

        foreach (var (from, to) in ((AgentNetOptions, AgentNetOptions)[])[(First, Second), (Second, _stores.Folder("third"))])
        {
            using var source = new Database(from);
            using var target = new Database(to);
            var backup = $"{from.DataFolder}.backup";
            StoreBackup.Create(source, backup);
            StoreBackup.Restore(backup, target);

            Read(to).ShouldBe(rows);
            (FindRefusal(from), FindRefusal(to)).ShouldBe((null, null));
            using var again = new Database(to);
            Should.Throw<AgentNetException>(() => StoreBackup.Restore(backup, again)).Code.ShouldBe("store-exists");
        }

        AddEntry(_stores.Folder("third")).ShouldBe(101);
    }

    [Fact]
    public void The_old_copy_gets_no_backups()
    {
        FindRefusal(Second).ShouldBeNull();
        Move(Second, First);

        using var old = new Database(Second);
        Should.Throw<AgentNetException>(() => StoreBackup.Create(old, $"{First.DataFolder}.backup")).Code.ShouldBe("store-moved");
    }

    [Fact]
    public void The_tables_of_an_application_stay_in_their_schema()
    {
        if (!TestProfile.Has(Profile.Postgres)) return;

        _stores.Fill();
        Run(Second, $"CREATE SCHEMA {Second.DatabaseSchema}; CREATE TABLE orders AS SELECT 7 AS id");

        Move(First, Second);
        Move(Second, First);

        Use(Second, db => db.Execute<int>("SELECT id FROM orders")).ShouldBe(7);
        Read(First).ShouldNotContain("orders: 7");
    }

    [Fact]
    public void A_name_that_is_too_long_for_PostgreSQL_is_shown()
    {
        if (!TestProfile.Has(Profile.Postgres)) return;

        _stores.Fill();
        var name = $"support@{new string('x', 300)}";
        Run(First, $"UPDATE journal SET persistence_id = '{name}' WHERE ordering = 1");

        RefusalOf(First, Second).Message.ShouldContain(name);
        FindRefusal(First).ShouldBeNull();
    }

    [Fact]
    public void Bytes_are_read_in_both_forms_of_a_dump()
    {
        DumpTables.Parse(@"\\x005c41ff", "bytea", Encoding.UTF8).ShouldBe(new byte[] { 0, 0x5c, 0x41, 0xff });
        DumpTables.Parse(@"\\000\\\\A\\377", "bytea", Encoding.UTF8).ShouldBe(new byte[] { 0, 0x5c, 0x41, 0xff });
    }

    private static AgentNetException RefusalOf(AgentNetOptions from, AgentNetOptions to) => Should.Throw<AgentNetException>(() => Move(from, to));

    private static long AddEntry(AgentNetOptions place) => Use(place, db => db.Execute<long>(
        """
        INSERT INTO journal(created, deleted, persistence_id, sequence_number, message)
        SELECT created, deleted, 'new', 1, message FROM journal WHERE ordering = 1 RETURNING ordering
        """));
}
