using System.Globalization;
using System.Text;
using System.Xml;

namespace AgentNet.ReadyAgents.Files.Formats;

internal static class OfficeXml
{
    /// <summary>The id of the part that an element refers to: its attribute "id" with a namespace. Which namespace differs between files.</summary>
    public static string? ReferenceIn(XmlReader xml)
    {
        string? id = null;
        for (var more = xml.MoveToFirstAttribute(); more; more = xml.MoveToNextAttribute())
            if (xml is { LocalName: "id", NamespaceURI: not "" }) id = xml.Value;
        xml.MoveToElement();
        return id;
    }

    /// <summary>Returns the number in an attribute of any namespace that counts columns or rows, or 1 without one.</summary>
    public static int CountIn(XmlReader xml, string name)
    {
        var count = 1;
        for (var more = xml.MoveToFirstAttribute(); more; more = xml.MoveToNextAttribute())
            if (xml.LocalName == name && int.TryParse(xml.Value, CultureInfo.InvariantCulture, out var number)) count = Math.Max(number, 0);
        xml.MoveToElement();
        return count;
    }

    /// <summary>Returns all text inside an element, and moves the reader past its end.</summary>
    public static string ReadText(XmlReader xml)
    {
        if (xml.IsEmptyElement)
        {
            xml.Read();
            return "";
        }

        var depth = xml.Depth;
        var text = new StringBuilder();
        while (xml.Read() && xml.Depth > depth)
            if (xml.NodeType is XmlNodeType.Text or XmlNodeType.SignificantWhitespace or XmlNodeType.Whitespace or XmlNodeType.CDATA) text.Append(xml.Value);
        xml.Read();
        return text.ToString();
    }
}
