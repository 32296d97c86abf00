using System.Globalization;
using AgentNet.Gateway.Http;
using AgentNet.Schemas;
using Microsoft.OpenApi;

namespace AgentNet.Gateway;

/// <summary>Reads the parameters of a request. Refuses unknown names and invalid values, and names the allowed ones.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Query
{
    private readonly IQueryCollection _values;

    public Query(HttpContext http, params string[] known)
    {
        _values = http.Request.Query;
        if (_values.Keys.FirstOrDefault(name => !known.Contains(name)) is { } unknown)
            throw Invalid($"There is no parameter '{unknown}'. {(known.Length == 0 ? "This path takes none" : $"Use {string.Join(", ", known)}")}.");
    }

    /// <summary>Reads the parameters that the route has declared with <see cref="RouteDeclarations.WithQuery"/>, and refuses all others.</summary>
    internal static Query Of(HttpContext http)
    {
        var declared = http.GetEndpoint()!.Metadata.GetOrderedMetadata<ApiParameter>();
        return new Query(http, [.. declared.Where(parameter => parameter.Location == ParameterLocation.Query).Select(parameter => parameter.Name)]);
    }

    /// <summary>Ignores unknown parameters, for routes that have done so in a release.</summary>
    internal static Query OfAny(HttpContext http) => new(http, [.. http.Request.Query.Keys]);

    public string Text(string name) => _values[name].ToString();

    /// <summary>Reads a list of values, which are separated by commas or given by repeated parameters.</summary>
    public IEnumerable<string> List(string name) =>
        _values[name].SelectMany(value => (value ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));

    public long Number(string name, long otherwise, long min = 0, long max = long.MaxValue)
    {
        if (Text(name) == "") return otherwise;
        return long.TryParse(Text(name), CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw Invalid($"{name} is '{Text(name)}'. Use a whole number from {min} to {max}.");
    }

    public int PageSize(int otherwise = 100) => (int)Number("pageSize", otherwise, min: 1, max: 1000);

    public bool Flag(string name) => Text(name) switch
    {
        "true" => true,
        "" or "false" => false,
        var other => throw Invalid($"{name} is '{other}'. Use true or false."),
    };

    /// <summary>Reads a duration such as 2d; null if it is not given.</summary>
    public TimeSpan? Duration(string name)
    {
        if (Text(name) == "") return null;
        return AgentNet.Duration.TryParse(Text(name), out var duration) ? duration : throw Invalid($"{name} is '{Text(name)}'. {AgentNet.Duration.Advice}");
    }

    /// <summary>Reads a time in milliseconds since 1970; 0 if it is not given.</summary>
    public long Time(string name)
    {
        if (Text(name) == "") return 0;

        return TryReadTime(Text(name), out var time) ? time.ToUnixTimeMilliseconds() : throw Invalid($"{name} is '{Text(name)}'. {IsoTime.Advice}");
    }

    internal static bool TryReadTime(string text, out DateTimeOffset time)
    {
        // The + of an offset arrives as a space, unless the client has escaped it.
        var withPlus = text.LastIndexOf(' ') is > 0 and var space ? $"{text[..space]}+{text[(space + 1)..]}" : text;
        return IsoTime.TryParse(text, out time) || IsoTime.TryParse(withPlus, out time);
    }

    /// <summary>Returns the items after ?pageToken, up to ?pageSize, and the token of the next page if there is one. The items must be in the order of their names.</summary>
    public (List<T> Items, string? NextPageToken) Page<T>(IEnumerable<T> all, Func<T, string> nameOf, int size = 1000)
    {
        var max = PageSize(size);
        var page = all.Where(one => string.CompareOrdinal(nameOf(one), Text("pageToken")) > 0).Take(max + 1).ToList();
        return page.Count > max ? (page[..max], nameOf(page[max - 1])) : (page, null);
    }

    public IEnumerable<T> Words<T>(string name)
        where T : struct, Enum
    {
        var known = Enum.GetValues<T>().ToDictionary(value => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString()));
        return List(name).Select(word => known.TryGetValue(word, out var value)
            ? value
            : throw Invalid($"{name} is '{word}'. Use {string.Join(", ", known.Keys)}."));
    }

    /// <summary>Reads how long to wait before answering: ?wait=true for as long as possible, ?wait=10 or ?wait=10s for ten seconds.</summary>
    public TimeSpan? Wait(GatewayOptions options)
    {
        if (Text("wait") == "") return null;
        if (Text("wait") == "true") return options.MaxWait;
        var max = (long)options.MaxWait.TotalSeconds;
        return long.TryParse(Text("wait").TrimEnd('s'), CultureInfo.InvariantCulture, out var seconds) && seconds >= 0 && seconds <= max
            ? TimeSpan.FromSeconds(seconds)
            : throw Invalid($"wait is '{Text("wait")}'. Use seconds from 0 to {max}, or true for as long as possible.");
    }

    public static AgentNetException Invalid(string message) => new("invalid-query", message);
}
