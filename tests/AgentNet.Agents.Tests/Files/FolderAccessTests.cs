using AgentNet.ReadyAgents.Files;
using AgentNet.Tenants;

namespace AgentNet.ReadyAgents.Tests.Files;

public sealed class FolderAccessTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FolderAccess _access;

    public FolderAccessTests()
    {
        _folder.Write("open/a.txt", "inside");
        _folder.Write("open-not/b.txt", "a neighbour whose name begins the same");
        _folder.Write("secret/c.txt", "outside");
        _access = AccessTo(_folder["open"]);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Files_below_a_root_are_allowed()
    {
        _access.ToRead(_folder["open/a.txt"]).ShouldBe(_folder["open/a.txt"]);
        _access.ToRead(_folder["open"], "a.txt").ShouldBe(_folder["open/a.txt"]);
        _access.ToRead(_folder["open"]).ShouldBe(_folder["open"]);
    }

    [Theory]
    [InlineData("../secret/c.txt")]
    [InlineData("x/../../secret/c.txt")]
    [InlineData("..")]
    [InlineData("../open-not/b.txt")]
    [InlineData("/etc/passwd")]
    public void A_name_must_not_leave_its_folder(string name) =>
        ShouldRefuse(() => _access.ToRead(_folder["open"], name)).ShouldContain(name);

    [Fact]
    public void A_refusal_names_the_allowed_folders()
    {
        ShouldRefuse(() => _access.ToRead(_folder["open-not/b.txt"])).ShouldContain($"({_folder["open"]})");
        ShouldRefuse(() => _access.ToWrite(_folder["open/a.txt"])).ShouldContain("may write (no folder)");
    }

    [FactIf(Has.SymbolicLinks)]
    public void Links_are_resolved_before_the_check()
    {
        File.CreateSymbolicLink(_folder["open/file"], _folder["secret/c.txt"]);
        Directory.CreateSymbolicLink(_folder["open/folder"], _folder["secret"]);
        File.CreateSymbolicLink(_folder["open/inside"], "a.txt");

        ShouldRefuse(() => _access.ToRead(_folder["open"], "file")).ShouldContain(_folder["secret/c.txt"]);
        ShouldRefuse(() => _access.ToRead(_folder["open"], "folder/c.txt"));
        ShouldRefuse(() => _access.ToRead(_folder["open"], "folder/not-there.txt"));
        _access.ToRead(_folder["open"], "inside").ShouldBe(_folder["open/a.txt"]);
    }

    [FactIf(Has.SymbolicLinks)]
    public void Links_in_a_circle_are_refused()
    {
        File.CreateSymbolicLink(_folder["open/one"], "two");
        File.CreateSymbolicLink(_folder["open/two"], "one");

        ShouldRefuse(() => _access.ToRead(_folder["open"], "one")).ShouldContain("circle");
    }

    [FactIf(Has.SymbolicLinks)]
    public void A_root_that_is_a_link_allows_what_it_leads_to()
    {
        Directory.CreateSymbolicLink(_folder["link"], _folder["open"]);

        AccessTo(_folder["link"]).ToRead(_folder["link/a.txt"]).ShouldBe(_folder["open/a.txt"]);
    }

    [Fact]
    public void The_data_of_the_node_is_refused_even_in_an_allowed_folder()
    {
        var access = AccessTo(_folder.Path);

        ShouldRefuse(() => access.ToRead(_folder["data/agentnet.db"])).ShouldContain("data folder");
        ShouldRefuse(() => access.ToWrite(_folder["data/report.md"]));
    }

    [FactIf(Has.Linux)]
    public void A_link_that_appears_after_the_check_is_noticed()
    {
        File.CreateSymbolicLink(_folder["open/swapped"], _folder["secret/c.txt"]);

        ShouldRefuse(() => _access.Open(_folder["open/swapped"]));
    }

    [Fact]
    [NotUnder(Profile.Tenant, "The folders that a command opens are closed to tenants.")]
    public void A_command_on_this_machine_grants_access_for_a_week_at_most()
    {
        new FileGrant([_folder["secret"]], []).TrySave(_folder["data"], "run");
        _access.ToRead(_folder["secret/c.txt"]).ShouldBe(_folder["secret/c.txt"]);
        ShouldRefuse(() => _access.ToWrite(_folder["secret/c.txt"]));

        File.SetLastWriteTimeUtc(_folder["data/grants/run.json"], DateTime.UtcNow.AddDays(-8));
        ShouldRefuse(() => _access.ToRead(_folder["secret/c.txt"]));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a\0b")]
    public void Invalid_paths_are_refused(string path) => ShouldRefuse(() => _access.ToRead(path));

    [FactIf(Has.SymbolicLinks)]
    [NotUnder(Profile.Tenant, "It has tenants of its own.")]
    public void A_tenant_has_its_own_folder_and_no_other_even_below_a_shared_one()
    {
        var options = new ReadyAgentsOptions { ReadRoots = { _folder["open"], _folder["open/of/{tenant}"] }, WriteRoots = { _folder["open/of/{tenant}"] } };
        var access = new FolderAccess(options, new AgentNetOptions { DataFolder = _folder["data"] });
        _folder.Write("open/of/b/b.txt", "of b");
        _folder.Write("open/of/a/a.txt", "of a");
        File.CreateSymbolicLink(_folder["open/of/a/link"], _folder["open/of/b/b.txt"]);
        access.ToRead(_folder["open/of/b/b.txt"]);

        using (Tenant.Use("a"))
        {
            access.ToRead(_folder["open/a.txt"]);
            access.ToRead(_folder["open/of/a/a.txt"]);
            access.ToWrite(_folder["open/of/a/report.md"]);
            foreach (var path in new[] { "open/of", "open/of/b/b.txt", "open/of/ab", "open/of/a/link" }) ShouldRefuse(() => access.ToRead(_folder[path]));
            ShouldRefuse(() => access.ToWrite(_folder["open/of/b/report.md"]));
            access.IsPrivate(_folder["open/of/b"]).ShouldBeTrue();
        }

        foreach (var tenant in new[] { ".", ".." })
            using (Tenant.UseOrAll(tenant)) ShouldRefuse(() => access.ToRead(_folder["open/of/b/b.txt"]));
    }

    [Fact]
    public void A_grant_opens_nothing_to_tenants()
    {
        new FileGrant([_folder["secret"]], []).TrySave(_folder["data"], "run");

        using (Tenant.Use("a")) ShouldRefuse(() => _access.ToRead(_folder["secret/c.txt"]));
    }

    [Theory]
    [InlineData("/data/{tenant}/docs")]
    [InlineData("/data/of-{tenant}")]
    [InlineData("/data/{Tenant}")]
    [InlineData("/{tenant}/{tenant}")]
    public void The_tenant_must_be_the_last_part_of_a_root(string root) => Should.Throw<AgentNetException>(() => AccessTo(root)).Code.ShouldBe("invalid-setting");

    private FolderAccess AccessTo(string root) =>
        new(new ReadyAgentsOptions { ReadRoots = { root } }, new AgentNetOptions { DataFolder = _folder["data"] });

    private static string ShouldRefuse(Func<object> access)
    {
        var refused = Should.Throw<PermanentTaskException>(access);
        refused.Code.ShouldBe("path-refused");
        return refused.Message;
    }
}
