namespace AgentNet.Durable.Recording;

/// <summary>The names of the payloads in which a task keeps results. Released versions read them too.</summary>
internal static class Slots
{
    /// <summary>The step in which a team notes the session that its exchange begins with.</summary>
    public const string TeamSessionStep = "session of the team";

    public static string OfStep(string step) => $"step {step}";

    public static bool IsOfStep(string slot) => slot.StartsWith(OfStep(""), StringComparison.Ordinal);
}
