namespace AgentNet.Common;

/// <summary>The rule for the names of agents, services, signals and other things that users name.</summary>
internal static class Names
{
    public static bool IsValid(string name) => name.Length is > 0 and <= 100 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');
}
