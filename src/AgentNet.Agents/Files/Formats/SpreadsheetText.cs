using System.Globalization;
using System.IO.Packaging;
using System.Xml;
using AgentNet.Common.Text;

namespace AgentNet.ReadyAgents.Files.Formats;

/// <summary>Reads each row of each sheet as a line, with numbers, percentages and dates as their cells show them.</summary>
internal static class SpreadsheetText
{
    public static string Read(OfficePackage package, PackagePart main, int maxLength)
    {
        var text = new PlainText(maxLength);
        var strings = package.Related(main, "sharedStrings").Take(1).SelectMany(part => StringsIn(part, maxLength)).ToList();
        var formats = CellFormats.In(package.Related(main, "styles").FirstOrDefault(), Has1904Dates(main));
        foreach (var (name, sheet) in SheetsOf(package, main))
        {
            text.EndParagraph();
            text.Append(name);
            text.EndParagraph();
            Add(text, sheet, strings, formats);
        }

        return text.ToString();
    }

    private static bool Has1904Dates(PackagePart main)
    {
        using var xml = OfficePackage.Open(main);
        while (xml.Read())
            if (xml.LocalName == "workbookPr") return xml.GetAttribute("date1904") is "1" or "true";
        return false;
    }

    private static IEnumerable<(string Name, PackagePart Sheet)> SheetsOf(OfficePackage package, PackagePart main)
    {
        using var xml = OfficePackage.Open(main);
        while (xml.Read())
            if (xml is { NodeType: XmlNodeType.Element, LocalName: "sheet" } && package.Related(main, OfficeXml.ReferenceIn(xml), "worksheet") is { } sheet)
                yield return (xml.GetAttribute("name") ?? "", sheet);
    }

    private static IEnumerable<string> StringsIn(PackagePart part, int maxLength)
    {
        using var xml = OfficePackage.Open(part);
        var length = 0L;
        var text = "";
        while (!xml.EOF)
        {
            // This element says how a Japanese word is pronounced.
            if (xml is { NodeType: XmlNodeType.Element, LocalName: "rPh" }) xml.Skip();
            else if (xml is { NodeType: XmlNodeType.Element, LocalName: "t" }) text += OfficeXml.ReadText(xml);
            else
            {
                if (xml.LocalName == "si" && (xml.NodeType == XmlNodeType.EndElement || xml.IsEmptyElement))
                {
                    if ((length += text.Length) > maxLength) throw new UnreadableFileException($"its text is longer than {maxLength} characters; split the file");
                    yield return text;
                    text = "";
                }

                xml.Read();
            }
        }
    }

    /// <summary>Returns 28 for the cell AB7, and 0 for a cell without an address.</summary>
    private static int ColumnOf(string? cell) =>
        (cell ?? "").TakeWhile(char.IsAsciiLetter).Take(3).Aggregate(0, (column, letter) => (column * 26) + char.ToUpperInvariant(letter) - 'A' + 1);

    private static void Add(PlainText text, PackagePart sheet, List<string> strings, CellFormats formats)
    {
        using var xml = OfficePackage.Open(sheet);
        var (type, style, column) = ("", 0, 0);
        while (!xml.EOF)
        {
            if (xml is { NodeType: XmlNodeType.Element, LocalName: "v" or "t" })
            {
                var value = OfficeXml.ReadText(xml);
                text.Append(Whitespace.Collapse(type switch
                {
                    "s" => int.TryParse(value, CultureInfo.InvariantCulture, out var index) && index >= 0 && index < strings.Count ? strings[index] : value,
                    "b" => value == "1" ? "TRUE" : "FALSE",
                    "" or "n" => formats.Show(value, style),
                    _ => value,
                }));
                continue;
            }

            if (xml is { NodeType: XmlNodeType.Element, LocalName: "c" })
            {
                // Empty cells are missing from the file.
                var next = Math.Max(ColumnOf(xml.GetAttribute("r")), column + 1);
                text.EndCell(next - Math.Max(column, 1));
                column = next;
                type = xml.GetAttribute("t") ?? "";
                style = int.TryParse(xml.GetAttribute("s"), CultureInfo.InvariantCulture, out var index) ? index : 0;
            }
            else if (xml.LocalName == "row")
            {
                text.EndRow();
                column = 0;
            }

            xml.Read();
        }
    }
}
