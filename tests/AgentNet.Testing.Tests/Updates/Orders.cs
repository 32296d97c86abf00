namespace AgentNet.Testing.Tests.Updates;

/// <summary>The type of a tool's parameter "order", as different releases declare it.</summary>
internal static class Orders
{
    internal enum Kind { Sale, Gift }

    internal enum RenamedKind { Sale, Present }

    internal sealed record First(int Amount, Kind Kind, List<Line> Lines, string Unit = "piece");

    internal sealed record WithOptionalField(int Amount, Kind Kind, List<Line> Lines, string Unit = "piece", string Wrap = "paper");

    internal sealed record WithOtherDefaults(int Amount, Kind Kind, List<LargeLine> Lines, string Unit = "dozen");

    internal sealed record WithRenamedField(int Total, Kind Kind, List<Line> Lines, string Unit = "piece");

    internal sealed record WithRenamedLine(int Amount, Kind Kind, List<RenamedLine> Lines, string Unit = "piece");

    internal sealed record WithRenamedKind(int Amount, RenamedKind Kind, List<Line> Lines, string Unit = "piece");

    internal sealed record Line(bool IsUrgent, string Size = "small");

    internal sealed record LargeLine(bool IsUrgent, string Size = "large");

    internal sealed record RenamedLine(bool IsExpress, string Size = "small");
}
