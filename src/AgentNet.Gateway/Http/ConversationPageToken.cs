using System.Globalization;

namespace AgentNet.Gateway.Http;

/// <summary>The place after a conversation in a list with the newest first. It has the time too, since the conversation moves with its next turn.</summary>
internal static class ConversationPageToken
{
    public static string Of((string Id, DateTimeOffset LastAt) last) => string.Create(CultureInfo.InvariantCulture, $"{last.LastAt.UtcTicks}.{last.Id}");

    /// <summary>Returns null for an empty token, which stands for the first page.</summary>
    public static (string Id, DateTimeOffset LastAt)? Read(string token)
    {
        if (token == "") return null;

        return token.Split('.', 2) is [var time, not "" and var id] && !id.Contains('\0')
            && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var ticks) && ticks <= DateTimeOffset.MaxValue.UtcTicks
            ? (id, new DateTimeOffset(ticks, TimeSpan.Zero))
            : throw Query.Invalid("pageToken must be the token of the page before, in the same order.");
    }

    /// <summary>Reads ?order.</summary>
    public static bool IsNewestFirst(Query query) => query.Text("order") switch
    {
        "newest" => true,
        "" or "id" => false,
        var other => throw Query.Invalid($"order is '{other}'. Use id or newest."),
    };
}
