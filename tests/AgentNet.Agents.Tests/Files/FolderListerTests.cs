using System.Text;
using AgentNet.Common.Text;
using AgentNet.ReadyAgents.Files;

namespace AgentNet.ReadyAgents.Tests.Files;

public sealed class FolderListerTests : IDisposable
{
    private readonly TestAgents _agents = new(settings: [("ReadyAgents:MaxFiles", 12), ("ReadyAgents:MaxFileBytes", 2_000)]);

    private TemporaryFolder Folder => _agents.Folder;

    public void Dispose() => _agents.Dispose();

    [Fact]
    public void Files_are_listed_in_ordinal_order_with_their_hashes()
    {
        Folder.Write("b.txt", "two");
        Folder.Write("a/z.txt", "three");
        Folder.Write("B.txt", "one");
        Folder.Write("a.txt", "four");
        var listing = List();

        listing.Files.Select(file => file.Path).ShouldBe(["B.txt", "a.txt", "a/z.txt", "b.txt"]);
        listing.Files[0].ShouldBe(new TextFile("B.txt", "7692c3ad3540bb803c020b3aee66cd8887123234ea0c6e7143c0add73ff431ed", 3, "utf-8"));
        listing.Skipped.ShouldBeEmpty();
    }

    [Fact]
    public void Files_that_cannot_be_read_as_text_are_skipped_with_the_reason()
    {
        Folder.Write("text.txt", "text");
        Folder.Write("image.png", [0x89, (byte)'P', (byte)'N', (byte)'G', 0, 0]);
        Folder.Write("huge.txt", new string('x', 2_001));
        using var locked = File.Open(Folder.Write("locked.txt", "text"), FileMode.Open, FileAccess.ReadWrite, FileShare.None);

        List().Skipped.ShouldBe(
        [
            new SkippedFile("huge.txt", "too large: 2001 bytes, at most 2000 are read"),
            new SkippedFile("image.png", "binary"),
            new SkippedFile("locked.txt", "not readable: input/output error"),
        ]);
    }

    [FactIf(Has.SymbolicLinks)]
    public void Links_are_followed_to_files_in_open_folders_only()
    {
        Folder.Write("docs/a.txt", "a");
        File.CreateSymbolicLink(Folder["docs/out.txt"], "/etc/hostname");
        File.CreateSymbolicLink(Folder["docs/gone.txt"], "nowhere.txt");
        File.CreateSymbolicLink(Folder["docs/same.txt"], "a.txt");
        Directory.CreateSymbolicLink(Folder["docs/round"], Folder["docs"]);
        var listing = List("docs");

        listing.Files.Select(file => file.Path).ShouldBe(["a.txt", "same.txt"]);
        listing.Skipped.ShouldBe(
        [
            new SkippedFile("gone.txt", "does not exist"),
            new SkippedFile("out.txt", "a link that leads outside the allowed folders"),
            new SkippedFile("round", "a link to a folder"),
        ]);
    }

    [Fact]
    public void Hidden_and_excluded_files_and_the_data_of_the_node_are_passed_over()
    {
        Folder.Write(".git/config", "x");
        Folder.Write(".hidden", "x");
        Folder.Write("data/agentnet.db", "x");
        Folder.Write("report.md", "x");
        Folder.Write("questions.txt", "x");
        Folder.Write("a.txt", "x");
        var listing = List("", "questions.txt", null, Folder["report.md"]);

        listing.Files.Select(file => file.Path).ShouldBe(["a.txt"]);
        listing.Skipped.ShouldBeEmpty();
    }

    [Fact]
    public void An_empty_file_is_a_document_and_its_encoding_is_stated()
    {
        Folder.Write("empty.txt", "");
        Folder.Write("latin.txt", Encoding.Latin1.GetBytes("Öl"));

        List().Files.Select(file => (file.Path, file.Bytes, file.Encoding)).ShouldBe([("empty.txt", 0, "utf-8"), ("latin.txt", 2, "windows-1252")]);
    }

    [Fact]
    public void A_folder_that_is_missing_a_file_or_too_large_is_refused()
    {
        Folder.Write("a.txt", "x");
        for (var i = 0; i < 13; i++) Folder.Write($"many/{i}.txt", "x");

        Should.Throw<PermanentTaskException>(() => List("a.txt")).Message.ShouldContain("is a file");
        Should.Throw<PermanentTaskException>(() => List("b.txt")).Message.ShouldContain("does not exist");
        Should.Throw<PermanentTaskException>(() => List("many")).Message.ShouldContain("more than 12 files");
    }

    [Fact]
    public void Chunks_keep_the_order_and_the_limits()
    {
        var files = Enumerable.Range(0, 100).Select(i => new TextFile($"{i}.txt", "", Bytes: i == 40 ? 5 << 20 : 1_000, "utf-8")).ToList();
        var chunks = FolderLister.Chunk(files).ToList();

        chunks.Select(chunk => chunk.Files.Count).ShouldBe([32, 8, 1, 32, 27]);
        chunks.SelectMany(chunk => chunk.Files).Select(file => file.Path).ShouldBe(files.Select(file => file.Path));
    }

    [Fact]
    public void Parts_of_a_file_end_with_a_sentence_and_hold_the_whole_text()
    {
        var text = GeneratedText.Prose(seed: 3, sentences: 20);
        Folder.Write("long.txt", text);
        var parts = _agents.Get<FilesAgent>().Split(new SplitRequest(Folder.Path, "long.txt", Longest: 500)).Parts;

        parts.ShouldAllBe(part => part.Text.Length <= 500 && part.Text.EndsWith('.'));
        parts.SelectMany(part => Words.Terms(part.Text)).ShouldBe(Words.Terms(text));
    }

    private FolderListing List(string folder = "", params string?[] exclude) =>
        _agents.Get<FolderLister>().List(new ListRequest(Folder[folder], exclude), progress: (_, _) => { }, CancellationToken.None);
}
