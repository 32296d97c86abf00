using System.IO.Compression;
using System.Text;
using AgentNet.ReadyAgents.Files.Formats;
using UglyToad.PdfPig.Content;
using UglyToad.PdfPig.Core;
using UglyToad.PdfPig.Fonts.Standard14Fonts;
using UglyToad.PdfPig.Writer;

namespace AgentNet.ReadyAgents.Tests.Files.Formats;

public sealed class DocumentFormatsTests : IDisposable
{
    private readonly DocumentFormats _formats = new(new ReadyAgentsOptions { MaxFileBytes = 1 << 20 });

    public void Dispose() => _formats.Dispose();

    [Fact]
    public void A_pdf_has_a_line_for_each_page() =>
        Read("a.pdf", Pdf("The pump failed.", "It costs 5 euros.")).ShouldBe(new DocumentText("The pump failed.\nIt costs 5 euros.", "pdf"));

    [Fact]
    public void Pages_without_text_are_counted_and_a_scan_is_named()
    {
        Read("a.pdf", Pdf("The pump failed.", "")).Format.ShouldBe("pdf; 1 of 2 pages have no text that can be read");
        ReasonAgainst("scan.pdf", Pdf("", "")).ShouldContain("run text recognition (OCR)");
    }

    [Fact]
    public void Word_documents_come_with_tables_and_notes_and_without_what_was_deleted()
    {
        var file = OfficeFile.Create(
            "wordprocessingml.document",
            """
            <w:p><w:r><w:t>The pump </w:t></w:r><w:del><w:r><w:delText>never </w:delText></w:r></w:del><w:r><w:t>failed.</w:t></w:r></w:p>
            <w:tbl><w:tr><w:tc><w:p><w:r><w:t>Part</w:t></w:r></w:p></w:tc><w:tc><w:p><w:r><w:t>Price</w:t></w:r></w:p></w:tc></w:tr></w:tbl>
            """,
            ("footnotes", "<w:p><w:r><w:t>On Tuesday.</w:t></w:r></w:p>"));

        Read("a.docx", file).ShouldBe(new DocumentText("The pump failed.\n\nPart | Price\n\nOn Tuesday.", "docx"));
    }

    [Fact]
    public void Spreadsheets_show_dates_and_percentages_as_their_cells_do()
    {
        var file = OfficeFile.Create(
            "spreadsheetml.sheet",
            "<sheets><sheet name='Costs' r:id='r0'/></sheets>",
            ("worksheet", """
                <row><c t="s"><v>0</v></c><c t="inlineStr"><is><t>Day</t></is></c></row>
                <row><c><v>0.30000000000000004</v></c><c s="1"><v>46309</v></c><c s="2"><v>0.19</v></c><c t="b"><v>1</v></c><c s="3"><f>A1</f><v>1.0625</v></c></row>
                """),
            ("sharedStrings", "<si><r><t>Pri</t></r><r><t>ce</t></r><rPh><t>x</t></rPh></si>"),
            ("styles", """
                <numFmts><numFmt numFmtId="164" formatCode="dd/mm/yyyy"/><numFmt numFmtId="165" formatCode="[h]:mm"/></numFmts>
                <cellXfs><xf numFmtId="0"/><xf numFmtId="164"/><xf numFmtId="9"/><xf numFmtId="165"/></cellXfs>
                """));

        Read("a.xlsx", file).ShouldBe(new DocumentText("Costs\n\nPrice | Day\n\n0.3 | 2026-10-14 | 19% | TRUE | 25:30", "xlsx"));
    }

    [Fact]
    public void Presentations_have_a_line_for_each_slide()
    {
        var file = OfficeFile.Create(
            "presentationml.presentation",
            "<sldIdLst><sldId id='1' r:id='r1'/><sldId id='2' r:id='r0'/></sldIdLst>",
            ("slide", "<a:p><a:r><a:t>Second</a:t></a:r></a:p>"),
            ("slide", "<a:p><a:r><a:t>First</a:t></a:r></a:p>"));

        Read("a.pptx", file).ShouldBe(new DocumentText("First\nSecond", "pptx"));
    }

    [Fact]
    public void Documents_of_libreoffice_come_without_what_was_deleted()
    {
        var content = """
            <office xmlns:t="t"><t:tracked-changes><t:p>Never.</t:p></t:tracked-changes><t:h>Pump</t:h><t:p>It <t:span>costs</t:span><t:s/>5 euros.</t:p>
            <t:table><t:table-row><t:table-cell><t:p>Part</t:p></t:table-cell><t:table-cell><t:p>Price</t:p></t:table-cell></t:table-row></t:table></office>
            """;

        Read("a.odt", Zip("content.xml", content)).ShouldBe(new DocumentText("Pump\n\nIt costs 5 euros.\n\nPart | Price", "odf"));
    }

    [Fact]
    public void Empty_cells_of_a_workbook_keep_their_columns()
    {
        var file = OfficeFile.Create("spreadsheetml.sheet", "<sheets><sheet name='A' r:id='r0'/></sheets>", ("worksheet", """
            <row><c r="A1"><v>1</v></c><c r="C1"><v>3</v></c><c r="XFD1"/></row>
            <row><c r="B2"/><c><v>3</v></c></row><row><c r="B3"/></row>
            <row><c r="Z4"><v>26</v></c><c r="AB4"><v>28</v></c></row>
            """));

        Read("a.xlsx", file).Text.ShouldBe($"A\n\n1 | | 3\n\n| | 3\n\n{string.Concat(Enumerable.Repeat("| ", 25))}26 | | 28");
    }

    [Fact]
    public void Empty_and_merged_cells_keep_their_columns_in_all_tables()
    {
        const string Rows = "a | | c d\n\n| | e";
        const string Slide = """
            <a:tbl><a:tr><a:tc><a:p><a:t>a</a:t></a:p></a:tc><a:tc hMerge="1"/><a:tc><a:p><a:t>c</a:t></a:p><a:p><a:t>d</a:t></a:p></a:tc></a:tr>
            <a:tr><a:tc><a:p/></a:tc><a:tc><a:p></a:p></a:tc><a:tc><a:p><a:t>e</a:t></a:p></a:tc></a:tr></a:tbl>
            """;
        const string Word = """
            <w:tbl><w:tr><w:tc><w:tcPr><w:gridSpan w:val="2"/></w:tcPr><w:p><w:t>a</w:t></w:p></w:tc>
            <w:tc><w:p><w:t>c</w:t><w:br/><w:t>d</w:t></w:p></w:tc></w:tr>
            <w:tr><w:trPr><w:gridBefore w:val="1"/></w:trPr><w:tc><w:p/></w:tc><w:tc><w:p><w:t>e</w:t></w:p></w:tc></w:tr></w:tbl>
            """;
        const string Sheet = """
            <x><table-row><table-cell><p>a</p></table-cell><covered-table-cell/><table-cell><p>c</p><p>d</p></table-cell></table-row>
            <table-row><table-cell number-columns-repeated="2"/><table-cell><p>e</p></table-cell><table-cell number-columns-repeated="16000"/></table-row>
            <table-row number-rows-repeated="1000000"><table-cell number-columns-repeated="2000000000"/></table-row>
            <table-row number-rows-repeated="2"><table-cell/><table-cell number-columns-repeated="2"><p>0</p></table-cell></table-row></x>
            """;

        Read("a.docx", OfficeFile.Create("wordprocessingml.document", Word)).Text.ShouldBe(Rows);
        Read("a.pptx", OfficeFile.Create("presentationml.presentation", "<sldId r:id='r0'/>", ("slide", Slide))).Text
            .ShouldBe(Rows.Replace('\n', DocumentText.LineWithinPage));
        Read("a.ods", Zip("content.xml", Sheet)).Text.ShouldBe($"{Rows}\n\n| 0 | 0\n\n| 0 | 0");
        Read("a.html", "<table><tr><th colspan=2 rowspan=2><p>a</p> <td>\n<p>c d</p><tr><td>e</table>"u8.ToArray()).Text.ShouldBe(Rows);
        Read("a.html", "<table><tr><td>a</td><td></td><td>c d</td></tr><tr><td>&nbsp;</td><td></td><td>e</td></tr></table>"u8.ToArray()).Text.ShouldBe(Rows);
    }

    [Fact]
    public void Repeated_cells_cannot_unpack_to_a_huge_text() =>
        ReasonAgainst("a.ods", Zip("content.xml", "<table-cell number-columns-repeated='2000000000'><p>a</p></table-cell>"))
            .ShouldStartWith("its text is longer");

    [Fact]
    public void A_text_about_pdf_is_a_text() => Read("a.txt", "A PDF begins with %PDF-1.7."u8.ToArray()).Format.ShouldBe("utf-8");

    [Fact]
    public void Html_and_rtf_come_without_their_markup()
    {
        Read("a.html", """
            <!DOCTYPE html><html><head><title>Pump</title><style>p { color: red }</style><script>if (a < b) document.write("<p>no</p>")</script></head>
            <body><p>See <a href=x>here</a><a href=y>there</a>. It costs
              5&nbsp;&euro; &amp; <b>arr</b>ives.</p><ul><li>one<li>two</ul><table><tr><td>a</td><td>b</td></tr></table></body></html>
            """u8.ToArray()).ShouldBe(new DocumentText("Pump\n\nSee here there. It costs 5 € & arrives.\n\none\n\ntwo\n\na | b", "html"));

        Read("a.rtf", """{\rtf1\ansi\ansicpg1252{\fonttbl{\f0 Calibri;}}\f0 Das Geb\'e4ude.\par Zwei.\par}"""u8.ToArray())
            .ShouldBe(new DocumentText("Das Gebäude.\n\nZwei.", "rtf"));
    }

    [Fact]
    public void Mail_is_decoded_and_names_its_attachments()
    {
        var mail = """
            From: Ada <ada@example.com>
            Subject: =?utf-8?Q?Gr=C3=B6=C3=9Fe?=
            MIME-Version: 1.0
            Content-Type: multipart/mixed; boundary=x

            --x
            Content-Type: text/html; charset=utf-8
            Content-Transfer-Encoding: base64

            PHA+VGhlIHB1bXAgZmFpbGVkLjwvcD4=
            --x
            Content-Type: application/pdf
            Content-Disposition: attachment; filename=offer.pdf

            --x--
            """u8.ToArray();

        Read("a.eml", mail).ShouldBe(new DocumentText("Subject: Größe\n\nFrom: \"Ada\" <ada@example.com>\n\nThe pump failed.", "mail; attachments were not read: offer.pdf"));
    }

    [Fact]
    public void Errors_for_unreadable_files_say_what_to_do()
    {
        byte[] binaryOffice = [0xD0, 0xCF, 0x11, 0xE0, 0xA1, 0xB1, 0x1A, 0xE1];

        ReasonAgainst("a.doc", [.. binaryOffice, .. Encoding.Unicode.GetBytes("WordDocument")]).ShouldEndWith("save it as DOCX");
        ReasonAgainst("a.xlsx", [.. binaryOffice, .. Encoding.Unicode.GetBytes("EncryptedPackage")]).ShouldBe("an Office file with a password: save a copy without one");
        ReasonAgainst("a.txt", CodePagesEncodingProvider.Instance.GetEncoding("gb18030")!.GetBytes("泵已经修好了"))
            .ShouldStartWith("unknown encoding: save it as UTF-8");
        ReasonAgainst("a.zip", Zip("a.txt", "text")).ShouldBe("a ZIP archive: unpack it into the folder");
        ReasonAgainst("a.docx", "PK\u0003\u0004 and nothing else"u8.ToArray()).ShouldBe("a damaged Office file: open it and save it again");
        ReasonAgainst("a.pdf", "%PDF-1.7 and nothing else"u8.ToArray()).ShouldBe("a damaged PDF file: open it and save it again");
    }

    [Fact]
    public void A_document_cannot_define_entities() =>
        ReasonAgainst("a.odt", Zip("content.xml", "<!DOCTYPE x [<!ENTITY e 'text'>]><x>&e;</x>")).ShouldBe("a damaged Office file: open it and save it again");

    [Fact]
    public void A_small_file_cannot_unpack_to_a_huge_text() =>
        ReasonAgainst("bomb.docx", OfficeFile.Create("wordprocessingml.document", $"<w:t>{new string('a', 2 << 20)}</w:t>")).ShouldBe("its text is longer than 1048576 characters; split the file");

    private DocumentText Read(string name, byte[] bytes) => _formats.Read(name, $"{Guid.NewGuid()}", bytes);

    private string ReasonAgainst(string name, byte[] bytes) => Should.Throw<UnreadableFileException>(() => Read(name, bytes)).Message;

    private static byte[] Pdf(params string[] pages)
    {
        using var builder = new PdfDocumentBuilder();
        var font = builder.AddStandard14Font(Standard14Font.Helvetica);
        foreach (var text in pages)
        {
            var page = builder.AddPage(PageSize.A4);
            if (text != "") page.AddText(text, 12, new PdfPoint(50, 700), font);
        }

        return builder.Build();
    }

    private static byte[] Zip(string name, string text)
    {
        var content = new MemoryStream();
        using (var archive = new ZipArchive(content, ZipArchiveMode.Create))
        using (var entry = archive.CreateEntry(name).Open())
            entry.Write(Encoding.UTF8.GetBytes(text));
        return content.ToArray();
    }
}
