using AgentNet.Common.Schemas;

namespace AgentNet.Signals;

/// <summary>An event that a task has waited for, such as the payment of an order.</summary>
/// <param name="Topic">Its name and key, such as "payment/17".</param>
/// <param name="Content">What the sender has added; JSON's null if it has added nothing.</param>
public sealed record Signal(string Id, string Topic, DateTimeOffset SentAt, JsonElement Content)
{
    /// <summary>Reads the content. The sender may add fields.</summary>
    /// <exception cref="PermanentTaskException">The content is not a <typeparamref name="T"/>.</exception>
    internal TolerantValue Read<T>()
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(Content);
        try
        {
            return TolerantJson.Default.ReadAndList(content, typeof(T)) is { Value: not null } read ? read : throw Mismatch<T>("It has no content.");
        }
        catch (JsonException wrong)
        {
            throw Mismatch<T>(TolerantJson.FindViolation(content, typeof(T)) ?? wrong.Message);
        }
    }

    private PermanentTaskException Mismatch<T>(string problem) => new("signal-mismatch", $"The signal '{Topic}' with the id '{Id}' does not fit the type {typeof(T).Name}: {problem}");
}
