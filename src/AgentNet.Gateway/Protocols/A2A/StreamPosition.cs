using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using A2A;
using TaskStatus = A2A.TaskStatus;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>
/// The id of an update in a stream, with which a client can resume the stream at any node. One event may cause several updates, and the next updates depend
/// on those that the client has. So the id contains both.
/// </summary>
/// <param name="Event">The event that the update belongs to.</param>
/// <param name="Sent">The number of updates of this event that the client has; 0 if it has all of them.</param>
/// <param name="NextPart">The number of the next part of the result.</param>
/// <param name="Status">The last state that the client has, with a hash of its message; empty if that is unknown.</param>
internal sealed record StreamPosition(EventId Event, int Sent = 0, int NextPart = 0, string Status = "")
{
    private const char Separator = '_';

    /// <summary>The event after which the stream continues.</summary>
    public EventId After => Sent == 0 ? Event : Event with { Index = Event.Index - 1 };

    /// <summary>Whether the task has ended and the client has all updates.</summary>
    public bool IsEnd => Sent == 0 && Enum.TryParse<A2AState>(Status.Split('-')[0], out var state) && state.IsTerminal();

    public static string StatusOf(TaskStatus status) =>
        $"{(int)status.State}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(status.Message?.Parts[0].Text ?? "")).AsSpan(0, 4))}";

    /// <summary>Parses a position, or the event id that other streams of the network use.</summary>
    public static StreamPosition? Parse(string text)
    {
        var parts = text.Split(Separator);
        if (!EventId.TryParse(parts[0], out var id) || parts.Length is not (1 or 4)) return null;
        if (parts.Length == 1) return new StreamPosition(id);
        return int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var sent) && int.TryParse(parts[2], CultureInfo.InvariantCulture, out var part)
            ? new StreamPosition(id, sent, part, parts[3])
            : null;
    }

    public override string ToString() => string.Join(Separator, Event, Sent, NextPart, Status);
}
