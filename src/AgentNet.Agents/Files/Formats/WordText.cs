using System.IO.Packaging;
using System.Xml;

namespace AgentNet.ReadyAgents.Files.Formats;

internal static class WordText
{
    // These parts are added after the main text.
    private static readonly string[] Notes = ["footnotes", "endnotes", "comments", "header", "footer"];

    public static string Read(OfficePackage package, PackagePart main, int maxLength)
    {
        var text = new PlainText(maxLength);
        Add(text, main);
        foreach (var part in Notes.SelectMany(purpose => package.Related(main, purpose))) Add(text, part);
        return text.ToString();
    }

    private static void Add(PlainText text, PackagePart part)
    {
        text.EndParagraph();
        using var xml = OfficePackage.Open(part);

        // The number of columns of each open cell. Tables may be nested.
        var cells = new Stack<int>();
        while (!xml.EOF)
        {
            // "Fallback" repeats a drawing for older programs, and "moveFrom" holds moved text at its old place. The others are earlier layouts.
            if (xml.NodeType == XmlNodeType.Element && xml.LocalName is "Fallback" or "moveFrom" or "tcPrChange" or "trPrChange")
            {
                xml.Skip();
                continue;
            }

            if (xml.NodeType == XmlNodeType.Element && xml.LocalName == "t" && !xml.IsEmptyElement)
            {
                text.Append(OfficeXml.ReadText(xml));
                continue;
            }

            switch (xml.NodeType, xml.LocalName)
            {
                case (XmlNodeType.Element, "tab"):
                case (XmlNodeType.Element, "br" or "cr") or (XmlNodeType.EndElement, "p") when cells.Count > 0:
                    text.EndWord();
                    break;
                case (XmlNodeType.Element, "noBreakHyphen"):
                    text.Append("-");
                    break;
                case (XmlNodeType.Element, "br" or "cr"):
                    text.EndLine();
                    break;
                case (XmlNodeType.Element, "tc") when !xml.IsEmptyElement:
                    cells.Push(1);
                    break;
                case (XmlNodeType.Element, "gridSpan") when cells.TryPop(out _):
                    cells.Push(OfficeXml.CountIn(xml, "val"));
                    break;
                case (XmlNodeType.Element, "gridBefore"):
                    text.EndCell(OfficeXml.CountIn(xml, "val"));
                    break;
                case (_, "tc"):
                    text.EndCell(xml.IsEmptyElement ? 1 : cells.Pop());
                    break;
                case (_, "tr"):
                    text.EndRow();
                    break;
                case (XmlNodeType.EndElement, "p"):
                    text.EndParagraph();
                    break;
            }

            xml.Read();
        }
    }
}
