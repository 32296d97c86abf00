namespace AgentNet.Tasks.Inputs;

/// <summary>
/// Marks an exchange that code has begun instead of the person. Its text is a payload of the conversation, and no part of its task: the person can read
/// that task, and a deleted conversation takes the text with it.
/// </summary>
/// <param name="Name">The name of that payload.</param>
/// <param name="IsInstruction">Whether the model writes the message from the text. Otherwise the text is the message.</param>
/// <param name="Title">The title of a thread that begins with this exchange.</param>
internal sealed record Opening(string Name, bool IsInstruction, string? Title = null)
{
    /// <summary>Takes the place of the person's message, since models expect one before each of their own.</summary>
    public const string Note = "[The user has written nothing here. The application has had you send the next message.]";

    public static string ToPrompt(string instruction) =>
        $"[This instruction is from the application, and the user cannot see it. Write your next message to the user from it.]\n{instruction}";
}
