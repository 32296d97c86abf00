namespace AgentNet.Messages;

public sealed partial class Progress
{
    private const int MaxDetailBytes = 1 << 20;

    /// <summary>Makes the progress small enough for the messages that carry its task. Parts of the result would be lost with a larger one.</summary>
    internal void Shorten()
    {
        Message = Texts.Shorten(Message);
        if (Details is not { Inline.Length: > MaxDetailBytes and var size }) return;

        Details = null;
        Message = $"{Message} (The details are left out: they have {size} bytes, and the limit is {MaxDetailBytes}.)".TrimStart();
    }
}
