using System.IO.Packaging;
using System.Xml;

namespace AgentNet.ReadyAgents.Files.Formats;

internal static class PresentationText
{
    public static DocumentText Read(OfficePackage package, PackagePart main, int maxLength)
    {
        var slides = new List<string>();
        var length = 0;
        foreach (var slide in SlidesOf(package, main))
        {
            var text = new PlainText(maxLength - length);
            foreach (var part in package.Related(slide, "notesSlide").Prepend(slide)) Add(text, part);

            slides.Add($"{text}");
            length += slides[^1].Length;
        }

        return DocumentText.OfPages(slides, "pptx");
    }

    private static IEnumerable<PackagePart> SlidesOf(OfficePackage package, PackagePart main)
    {
        using var xml = OfficePackage.Open(main);
        while (xml.Read())
            if (xml is { NodeType: XmlNodeType.Element, LocalName: "sldId" } && package.Related(main, OfficeXml.ReferenceIn(xml), "slide") is { } slide)
                yield return slide;
    }

    private static void Add(PlainText text, PackagePart part)
    {
        using var xml = OfficePackage.Open(part);
        var isInTable = false;
        while (!xml.EOF)
        {
            switch (xml.NodeType, xml.LocalName)
            {
                case (XmlNodeType.Element, "t"):
                    text.Append(OfficeXml.ReadText(xml));
                    continue;
                case (XmlNodeType.Element, "Fallback"):
                    xml.Skip();
                    continue;
                case (XmlNodeType.Element, "br") or (XmlNodeType.EndElement, "p") when isInTable:
                    text.EndWord();
                    break;
                case (XmlNodeType.Element, "br"):
                    text.EndLine();
                    break;
                case (XmlNodeType.EndElement, "p"):
                    text.EndParagraph();
                    break;
                case (var node, "tc") when node == XmlNodeType.EndElement || xml.IsEmptyElement:
                    text.EndCell();
                    break;
                case (var node, "tr"):
                    isInTable = node == XmlNodeType.Element && !xml.IsEmptyElement;
                    text.EndRow();
                    break;
            }

            xml.Read();
        }
    }
}
