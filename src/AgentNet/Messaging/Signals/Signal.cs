using AgentNet.Agents;

namespace AgentNet.Signals;

/// <summary>An event that a task has waited for, such as the payment of an order.</summary>
/// <param name="Topic">Its name and key, such as "payment/17".</param>
/// <param name="Content">What the sender has added; JSON's null if it has added nothing.</param>
public sealed record Signal(string Id, string Topic, DateTimeOffset SentAt, JsonElement Content)
{
    /// <exception cref="PermanentTaskException">The content is not a <typeparamref name="T"/>.</exception>
    internal T Read<T>()
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(Content);
        try
        {
            return (T?)AgentJson.Read(content, typeof(T)) ?? throw Mismatch<T>("It has no content.");
        }
        catch (JsonException wrong)
        {
            throw Mismatch<T>(PayloadSchema.Of(typeof(T)).FindViolation(content) ?? wrong.Message);
        }
    }

    private PermanentTaskException Mismatch<T>(string problem) => new("signal-mismatch", $"The signal '{Topic}' with the id '{Id}' does not fit the type {typeof(T).Name}: {problem}");
}
