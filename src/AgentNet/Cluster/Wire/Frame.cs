namespace AgentNet.Wire;

/// <summary>Divides what is sent at the same moment into messages that fit a frame, see node.conf.</summary>
internal static class Frame
{
    private const int MaxBytes = 1 << 20;

    public static IEnumerable<List<T>> Divide<T>(IReadOnlyCollection<T> messages)
        where T : IMessage => Divide(messages, message => message.CalculateSize());

    public static IEnumerable<List<T>> Divide<T>(IReadOnlyCollection<T> items, Func<T, int> sizeOf)
    {
        var (together, size) = (new List<T>(items.Count), 0);
        foreach (var item in items)
        {
            var more = sizeOf(item);
            if (size > 0 && size + more > MaxBytes)
            {
                yield return together;
                (together, size) = ([], 0);
            }

            together.Add(item);
            size += more;
        }

        if (together.Count > 0) yield return together;
    }
}
