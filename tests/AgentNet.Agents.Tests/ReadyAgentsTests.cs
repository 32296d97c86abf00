using System.Text;
using System.Text.Json.Nodes;
using AgentNet.Tenants;
using AgentNet.Workflows;

namespace AgentNet.ReadyAgents.Tests;

/// <summary>Tests the ready agents on a real node, with tasks as any client submits them.</summary>
public sealed class ReadyAgentsTests(TestNode node) : IClassFixture<TestNode>
{
    [Fact]
    public async Task Expressions_are_calculated()
    {
        var result = await node.AskAsync("calculate", new { expression = "1 / 4" });

        result.ToJsonString().ShouldBe("""{"expression":"1 / 4","value":0.25,"text":"0.25","decimal":true}""");
    }

    [Fact]
    public async Task Impossible_requests_fail_at_once_with_the_reason()
    {
        (await Should.ThrowAsync<AgentNetException>(() => node.AskAsync("calculate", new { expression = "1 / 0" }))).Code.ShouldBe("not-calculable");
        (await Should.ThrowAsync<AgentNetException>(() => node.AskAsync("files.list", new { folder = "/etc" }))).Code.ShouldBe("path-refused");
        (await Should.ThrowAsync<AgentNetException>(() => node.AskAsync("summarize", new { text = "x", sentences = 0 }))).Code.ShouldBe("schema-violation");
        (await Should.ThrowAsync<AgentNetException>(() => node.AskAsync("report.write", new { folder = node.Folder.Path, report = node.Folder.Path, files = Array.Empty<object>() })))
            .Message.ShouldEndWith("is a folder. Name a file in it for the report.");
    }

    [Fact]
    public async Task A_tenant_changes_only_its_own_search_index()
    {
        node.Folder.Write("zoo/a.txt", "Zebras are striped.");
        var folder = node.Folder["zoo"];

        using (Tenant.Use("b")) await node.AskAsync("search.retain", new { collection = folder, files = Array.Empty<object>() });

        foreach (var (tenant, hits) in new[] { ("a", 1), ("B", 1), ("", 1), ("b", 0) })
            using (Tenant.UseOrAll(tenant)) (await node.AskAsync("search.query", new { folder, text = "zebras" }))["hits"]!.AsArray().Count.ShouldBe(hits, tenant);
    }

    [Fact]
    public async Task A_folder_of_documents_becomes_a_report()
    {
        node.Folder.Write("docs/leases.txt", """
            # Leases

            A lease gives the right to work for a while. It runs out by itself when its holder dies.

            Whoever holds a lease renews it in time. A fencing token orders leases.

            """);
        node.Folder.Write("docs/notes/größe.txt", Encoding.Latin1.GetBytes("Die Größe eines Knotens ist in Latin-1 geschrieben.\n"));
        node.Folder.Write("docs/empty.txt", "");
        node.Folder.Write("docs/image.png", [0x89, (byte)'P', (byte)'N', (byte)'G', 0, 0]);
        node.Folder.Write("docs/questions.txt", "What does a fencing token order?\nWho ate the cheese?\n");

        (await ReportAsync()).ShouldBe(Report);

        // A document that is added and removed again must not change the report.
        node.Folder.Write("docs/more.txt", "A fencing token orders cheese, and whoever ate the cheese knows.");
        (await ReportAsync()).ShouldContain("2 of 2 questions answered");
        File.Delete(node.Folder["docs/more.txt"]);
        (await ReportAsync()).ShouldBe(Report);
        Directory.GetFileSystemEntries(node.Folder["out"]).Length.ShouldBe(1);
    }

    [Fact]
    public async Task A_report_fails_if_no_file_can_be_read()
    {
        node.Folder.Write("pictures/image.png", [0x89, (byte)'P', (byte)'N', (byte)'G', 0, 0]);
        var request = new { folder = node.Folder["pictures"], report = node.Folder["pictures.md"], files = Array.Empty<object>(), skipped = new[] { new { path = "image.png", reason = "binary" } } };

        var refused = await Should.ThrowAsync<AgentNetException>(() => node.AskAsync("report.write", request));
        refused.Code.ShouldBe("nothing-readable");
        refused.Message.ShouldContain("'image.png': binary");
        File.ReadAllText(node.Folder["pictures.md"]).ShouldContain("1 file skipped");
    }

    [Fact]
    [NotUnder(Profile.SecondTenant, "The tenants share the folder that it changes.")]
    public async Task A_folder_that_was_never_indexed_is_searched_in_its_current_state()
    {
        node.Folder.Write("unknown/a.txt", "A lease.");
        (await SearchAsync("lease")).ShouldBe(["a.txt"]);

        node.Folder.Write("unknown/b.txt", "Another lease.");
        File.Delete(node.Folder["unknown/a.txt"]);
        (await SearchAsync("lease")).ShouldBe(["b.txt"]);

        async Task<IEnumerable<string>> SearchAsync(string text) =>
            (await node.AskAsync("search.query", new { folder = node.Folder["unknown"], text }))!["hits"]!.AsArray().Select(hit => $"{hit!["path"]}");
    }

    private async Task<string> ReportAsync()
    {
        var workflow = ReadyWorkflows.Find("corpus-report")!;
        var given = new Dictionary<string, JsonNode?> { ["input"] = node.Folder["docs"], ["report"] = node.Folder["out/report.md"], ["sentences"] = 2 };
        await node.RunAsync(workflow.ToTask($"{Guid.NewGuid()}", workflow.Fit(given)));
        return File.ReadAllText(node.Folder["out/report.md"]);
    }

    private const string Report = """
        # Report on docs

        3 documents, 1 file skipped, 1 of 2 questions answered.

        ## Summary

        - A lease gives the right to work for a while. ([leases.txt](../docs/leases.txt), line 3)
        - A fencing token orders leases. ([leases.txt](../docs/leases.txt), line 5)
        - Die Größe eines Knotens ist in Latin-1 geschrieben. ([notes/größe.txt](../docs/notes/gr%C3%B6%C3%9Fe.txt), line 1)

        ## Questions

        ### What does a fencing token order?

        > A fencing token orders leases.
        >
        > [leases.txt](../docs/leases.txt), line 5

        ### Who ate the cheese?

        No document answers this.

        ## Statistics

        | measure | value |
        |---|---:|
        | documents | 3 |
        | characters | 224 |
        | lines | 6 |
        | words | 42 |
        | sentences | 6 |
        | different words | 35 |
        | reading time | 1 min |

        Most frequent words: lease (2), leases (2), fencing (1), geschrieben (1), gives (1), größe (1), holder (1), holds (1), knotens (1), latin (1), orders (1), renews (1), right (1), runs (1), time (1), token (1), whoever (1), work (1).

        ## Documents

        ### [empty.txt](../docs/empty.txt)

        *empty*

        ### [leases.txt](../docs/leases.txt)

        - A lease gives the right to work for a while. (line 3)
        - A fencing token orders leases. (line 5)

        ### [notes/größe.txt](../docs/notes/gr%C3%B6%C3%9Fe.txt)

        - Die Größe eines Knotens ist in Latin-1 geschrieben. (line 1)

        ## Skipped files

        The text of these files was not read.

        | file | reason |
        |---|---|
        | [image.png](../docs/image.png) | binary |

        """;
}
