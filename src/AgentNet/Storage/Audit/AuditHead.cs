using System.Globalization;

namespace AgentNet.Storage.Audit;

/// <summary>Names a row by its number and hash, such as "1234-9f86d0...". The head is the newest row.</summary>
internal readonly record struct AuditHead(long Number, string Hash)
{
    public static AuditHead Of(AuditRow row) => new(row.Number, Convert.ToHexStringLower(row.Hash));

    public static AuditHead Parse(string text) =>
        text.Split('-') is [var number, { Length: 64 } hash] && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var parsed) && hash.All(char.IsAsciiHexDigit)
            ? new AuditHead(parsed, hash.ToLowerInvariant())
            : throw new AgentNetException("invalid-request", $"'{text}' is not the head of an audit log. Copy one from the log of a node: a number, '-' and 64 hexadecimal digits.");

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Number}-{Hash}");
}
