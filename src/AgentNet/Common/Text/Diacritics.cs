namespace AgentNet.Common.Text;

/// <summary>Maps accented Latin and Greek letters to plain ones, so that "Muller" finds "Müller". .NET itself cannot do this in invariant globalization mode.</summary>
internal static class Diacritics
{
    private const string Accented = "àáâãäåçèéêëìíîïñòóôõöøùúûüýÿāăąćĉċčďđēĕėęěĝğġģĥħĩīĭįıĵķĺļľŀłńņňōŏőŕŗřśŝşšţťŧũūŭůűųŵŷźżžάέήίόύώϊϋΐΰς";
    private const string Plain = "aaaaaaceeeeiiiinoooooouuuuyyaaaccccddeeeeegggghhiiiiijklllllnnnooorrrsssstttuuuuuuwyzzzαεηιουωιυιυσ";

    private static readonly char[] Table = BuildTable();

    public static char Remove(char lower) => lower < Table.Length && Table[lower] != '\0' ? Table[lower] : lower;

    private static char[] BuildTable()
    {
        var table = new char[Accented.Max() + 1];
        foreach (var (accented, plain) in Accented.Zip(Plain)) table[accented] = plain;
        return table;
    }
}
