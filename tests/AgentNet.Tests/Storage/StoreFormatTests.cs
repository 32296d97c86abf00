using System.Reflection;
using AgentNet.Storage;
using LinqToDB.Data;

namespace AgentNet.Tests.Storage;

public sealed class StoreFormatTests : IDisposable
{
    private readonly StoreFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_constants_agree_with_the_list_of_formats()
    {
        var numbers = Formats.All.Select(format => format.Number).ToList();
        var features = typeof(Feature).GetFields(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static);

        numbers.ShouldBe(Enumerable.Range(numbers[0], numbers.Count));
        features.Select(feature => (int)feature.GetRawConstantValue()!).Distinct().Order().ShouldBe(numbers.Except([Formats.Oldest]));
        numbers[^1].ShouldBe(StoreFormat.Understood);
        Formats.OfData[^1].ShouldBe(Database.NewestFormat);
        Formats.OfData.ShouldContain(Formats.Oldest);
    }

    [Fact]
    public void A_store_keeps_its_format_until_a_newer_one_is_needed()
    {
        Open().Format.ShouldBe(Formats.Oldest);
        SetFormat(1);
        var store = Open();
        store.Format.ShouldBe(1);

        store.RaiseFormat();
        Open().Format.ShouldBe(Database.NewestFormat);
    }

    [Fact]
    public void A_node_never_lowers_the_format_that_another_has_raised()
    {
        Open();
        SetFormat(Feature.Budgets);
        var store = Open();
        SetFormat(Feature.Undo);
        store.RaiseFormat(Formats.Oldest);

        Open().Format.ShouldBe(Feature.Undo);
    }

    [Fact]
    public void Only_a_node_that_forms_the_network_closes_the_store_to_old_releases_at_once()
    {
        Open();
        SetFormat(Feature.Sleep);
        using (var joining = new StoreLock(Open())) joining.Take(formsNetwork: false);
        Open().Format.ShouldBe(Feature.Sleep);

        using (var forming = new StoreLock(Open())) forming.Take(formsNetwork: true);
        Open().Format.ShouldBe(Formats.Oldest);
    }

    [Fact]
    public void A_store_refuses_builds_that_cannot_read_it()
    {
        Open();
        SetFormat(Database.NewestFormat + 1);
        Should.Throw<AgentNetException>(Open).Code.ShouldBe("store-format");
    }

    [Theory]
    [InlineData(10, "6e5884f5")]
    [InlineData(12, "6c5fbb7e")]
    [InlineData(13, "")]
    public async Task The_earliest_release_follows_what_any_node_has_stored(int format, string release)
    {
        var store = Open();
        SetFormat(format);

        (await Releases.FindEarliestAsync(store, default)).ShouldBe(release);
    }

    private Database Open()
    {
        var store = _folder.CreateDatabase();
        store.Initialize();
        return store;
    }

    private void SetFormat(int format)
    {
        using var db = _folder.CreateDatabase().Open();
        db.Execute($"UPDATE settings SET value = '{format}' WHERE name = 'format'");
    }
}
