namespace AgentNet.Gateway.Chats;

/// <summary>The answer to a question, as a client has sent it.</summary>
/// <param name="Reason">Only for an approval.</param>
internal sealed record GivenAnswer(string? Question, string Text, string? Reason = null)
{
    /// <summary>The arguments that the person has changed.</summary>
    public JsonElement Edits { get; init; }

    /// <summary>Instead of these: see <see cref="EchoedArguments"/>.</summary>
    public JsonElement Echo { get; init; }
}
