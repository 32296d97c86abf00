namespace AgentNet.Zones;

/// <summary>Where a node runs. Either part is empty if it is not set. Zones of different regions are different, even if they have the same name.</summary>
internal sealed record Location(string Region, string Zone)
{
    public const string Advice = "Use 1 to 63 lowercase letters, digits, '.', '_' and '-', such as eu-west-1.";

    // That of a label in Kubernetes.
    private const int MaxNameLength = 63;

    public static Location Unknown { get; } = new("", "");

    public static bool IsValidName(string name) =>
        name.Length is > 0 and <= MaxNameLength && name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '.' or '_' or '-');

    /// <summary>Reads what <see cref="ToString"/> has written.</summary>
    public static Location Parse(string text) => text != "" && text.Split('/') is [var region, var zone] ? new(region, zone) : Unknown;

    public override string ToString() => this == Unknown ? "" : $"{Region}/{Zone}";
}
