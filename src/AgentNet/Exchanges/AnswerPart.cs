namespace AgentNet.Exchanges;

/// <summary>A piece of the message that an agent is writing, as a part of its task's result. One without text says that more entries are stored.</summary>
/// <param name="Index">The entry of the transcript that the message will become.</param>
/// <param name="Offset">The number of characters of reasoning and text that came before it in this message.</param>
internal sealed record AnswerPart(int Index, int Offset = 0, string Reasoning = "", string Text = "")
{
    public const string ContentType = "application/vnd.agentnet.answer+json";
}
