using AgentNet.Agents;
using AgentNet.ReadyAgents.Files;
using AgentNet.ReadyAgents.Reports;
using AgentNet.ReadyAgents.Statistics;
using AgentNet.ReadyAgents.Summaries;

namespace AgentNet.ReadyAgents.Tests.Reports;

[Trait("Suite", "Smoke")]
public sealed class CorpusReportTests
{
    [Fact]
    public void Files_without_a_summary_are_listed_with_the_reason()
    {
        var request = new ReportRequest(
            "docs", "report.md",
            [new TextFile("a.txt", "", 1, "utf-8"), new TextFile("b|c.txt", "", 1, "utf-8"), new TextFile("d.txt", "", 1, "utf-8")],
            Summaries: [new Summary("a.txt", "model", [new SummarySentence(0, "It *costs* 5 <b>.")], "a note"), null],
            Failures: [new SummaryFailure(1, "gave up")]);

        new CorpusReport("Docs", "", request).ToMarkdown().ShouldBe("""
            # Docs

            1 document, 2 files failed.

            ## Documents

            ### [a.txt](a.txt)

            *a note*
            It \*costs\* 5 \<b\>. *(written by a language model)*

            ## Failed files

            These files failed repeatedly, and are not part of the report.

            | file | reason |
            |---|---|
            | [b\|c.txt](b%7Cc.txt) | gave up |
            | [d.txt](d.txt) | it was not summarized |

            """);
    }

    [Fact]
    public void Additional_fields_of_failed_tasks_are_accepted() =>
        PayloadSchema.Of(typeof(ReportRequest)).FindViolation("""
            {
              "folder": "docs", "report": "report.md", "files": [], "summaries": [null],
              "failures": [{ "index": 0, "task": "run.summaries.0", "code": "agent-error", "message": "gave up" }]
            }
            """u8.ToArray()).ShouldBeNull();

    [Fact]
    public void Ten_thousand_files_are_counted_and_not_all_listed()
    {
        var files = Enumerable.Range(0, 10_000).Select(i => new TextFile($"{i / 5_000}/{i:0000}.txt", "", 1, "utf-8")).ToList();
        var summaries = files.Select(file => new Summary(file.Path, "extractive", [new SummarySentence(1, "One sentence.")])).ToList();
        var skipped = Enumerable.Range(0, 1_000).Select(i => new SkippedFile($"{i}.png", "binary")).ToList();
        var report = new CorpusReport("Docs", "", new ReportRequest("docs", "report.md", files, skipped, summaries)).ToMarkdown();

        report.Length.ShouldBeLessThan(30_000);
        report.ShouldContain("The first 100 of 10,000 documents, by their paths.");
        report.ShouldContain("| 1 | 5,000 |\n| 0 | 4,900 |");
        report.ShouldContain("| binary | 900 |");
    }

    [Fact]
    public async Task The_summary_of_all_names_its_sources_by_page_or_line()
    {
        var documents = new[] { ("a.txt", "utf-8"), ("b.pdf", "pdf; 1 of 3 pages have no text that can be read"), ("c.docx", "docx") }
            .Select(file => (new TextFile(file.Item1, "", 1, file.Item2), new Summary(file.Item1, "extractive", [new SummarySentence(2, $"The pump of {file.Item1} failed.")])))
            .ToList();
        var request = new ReportRequest("docs", "report.md", [.. documents.Select(document => document.Item1)], Summaries: [.. documents.Select(document => document.Item2)]);
        var report = new CorpusReport("Docs", "", request).ToMarkdown(await Overview.OfAsync(documents, model: null, CancellationToken.None));

        report.ShouldContain("""
            ## Summary

            - The pump of a.txt failed. ([a.txt](a.txt), line 2)
            - The pump of b.pdf failed. ([b.pdf](b.pdf), page 2)
            - The pump of c.docx failed. ([c.docx](c.docx))
            """);
        report.ShouldContain("*1 of 3 pages have no text that can be read*");
    }

    [Fact]
    public void Long_reading_times_are_given_in_hours()
    {
        var request = new ReportRequest("docs", "report.md", [], Statistics: new StatisticsResult(2, 1_234, 30, 200, 12, 90, 3_601, []));

        new CorpusReport("Docs", "", request).ToMarkdown().ShouldContain("| characters | 1,234 |");
        new CorpusReport("Docs", "", request).ToMarkdown().ShouldContain("| reading time | 1 h 1 min |");
    }

    [Fact]
    public void A_report_without_documents_says_so() =>
        new CorpusReport("Docs", "", new ReportRequest("docs", "report.md", [])).ToMarkdown().ShouldBe("# Docs\n\n0 documents.\n");
}
