using System.IO.Compression;
using System.Xml;
using AgentNet.Common.Text;

namespace AgentNet.ReadyAgents.Files.Formats;

/// <summary>Reads texts, tables and presentations of LibreOffice. All of them keep their paragraphs in one part.</summary>
internal static class OpenDocumentText
{
    public static DocumentText Read(ZipArchive archive, int maxLength)
    {
        if (archive.GetEntry("META-INF/manifest.xml") is { } manifest && IsEncrypted(manifest))
            throw new UnreadableFileException("an OpenDocument file with a password: save a copy without one");

        var text = new PlainText(maxLength);
        using var xml = OfficePackage.Open(archive.GetEntry("content.xml")!.Open());
        var paragraphs = 0;

        // Equal neighbours are stored once, with their number. These are the numbers of the open cells and rows.
        var (cells, rows) = (new Stack<int>(), new Stack<int>());
        while (!xml.EOF)
        {
            // This element holds deleted text.
            if (xml is { NodeType: XmlNodeType.Element, LocalName: "tracked-changes" })
            {
                xml.Skip();
                continue;
            }

            switch (xml.NodeType, xml.LocalName)
            {
                case (XmlNodeType.Text or XmlNodeType.SignificantWhitespace or XmlNodeType.Whitespace, _) when paragraphs > 0:
                    if (char.IsWhiteSpace(xml.Value[0])) text.EndWord();
                    text.Append(Whitespace.Collapse(xml.Value));
                    if (char.IsWhiteSpace(xml.Value[^1])) text.EndWord();
                    break;
                case (XmlNodeType.Element, "s" or "tab"):
                case (XmlNodeType.Element, "line-break") when cells.Count > 0:
                    text.EndWord();
                    break;
                case (XmlNodeType.Element, "line-break"):
                    text.EndLine();
                    break;
                case (XmlNodeType.Element, "p" or "h") when !xml.IsEmptyElement:
                    paragraphs++;
                    break;
                case (XmlNodeType.EndElement, "p" or "h"):
                    paragraphs--;
                    if (cells.Count > 0) text.EndWord();
                    else text.EndParagraph();
                    break;
                case (XmlNodeType.Element, "table-cell" or "covered-table-cell"):
                    cells.Push(OfficeXml.CountIn(xml, "number-columns-repeated"));
                    if (xml.IsEmptyElement) text.EndCell(cells.Pop());
                    break;
                case (XmlNodeType.EndElement, "table-cell" or "covered-table-cell"):
                    text.RepeatCell(cells.Pop());
                    break;
                case (XmlNodeType.Element, "table-row") when !xml.IsEmptyElement:
                    rows.Push(OfficeXml.CountIn(xml, "number-rows-repeated"));
                    text.EndRow();
                    break;
                case (XmlNodeType.EndElement, "table-row"):
                    text.EndRow(rows.Pop());
                    break;
            }

            xml.Read();
        }

        return new DocumentText(text.ToString(), "odf");
    }

    private static bool IsEncrypted(ZipArchiveEntry manifest)
    {
        using var xml = OfficePackage.Open(manifest.Open());
        while (xml.Read())
            if (xml.LocalName == "encryption-data") return true;
        return false;
    }
}
