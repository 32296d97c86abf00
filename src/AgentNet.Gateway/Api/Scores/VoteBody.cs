namespace AgentNet.Gateway.Api.Scores;

/// <summary>The thumbs of a person.</summary>
/// <param name="Vote">up, down or none.</param>
internal sealed record VoteBody(string? Vote)
{
    public static VoteBody Of(double? score) => new(score switch { null => "none", > 0 => "up", _ => "down" });

    public bool? IsUp() => Vote switch
    {
        "up" => true,
        "down" => false,
        "none" => null,
        _ => throw new AgentNetException("invalid-request", """Send { "vote": "up" }, "down", or "none" to take the vote back."""),
    };
}
