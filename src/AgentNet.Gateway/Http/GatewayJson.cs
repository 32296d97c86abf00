using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using AgentNet.Gateway.Http;
using AgentNet.Schemas;

namespace AgentNet.Gateway;

/// <summary>Reads and writes the JSON of the API, with its own settings instead of the application's.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GatewayJson
{
    public static JsonSerializerOptions Options { get; } = new(JsonSerializerDefaults.Web)
    {
        // Results.Json would set a missing one, which fails if another of the node's first requests has just made the options read-only.
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        // Report a misspelt field instead of ignoring it.
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower, allowIntegerValues: false), new RawJsonConverter(), new TimeConverter(), new TextListConverter() },
    };

    public static IResult Answer<T>(T value, int status = StatusCodes.Status200OK) => Results.Json(value, Options, statusCode: status);

    public static async Task<T> ReadAsync<T>(HttpContext http)
    {
        if (!http.Request.HasJsonContentType())
            throw new AgentNetException("invalid-json", "The body must be JSON. Send 'Content-Type: application/json'.");
        if (http.Request.Body is LimitedBody body && http.Request.GetTypedHeaders().ContentType?.Encoding is null or UTF8Encoding)
        {
            var json = await body.ReadAllAsync();
            return Read<T>(json.Span.StartsWith(Encoding.UTF8.Preamble) ? json[Encoding.UTF8.Preamble.Length..] : json);
        }

        try
        {
            return await http.Request.ReadFromJsonAsync<T>(Options, http.RequestAborted) ?? throw IsNull();
        }
        catch (JsonException wrong)
        {
            throw Explain<T>(wrong);
        }
    }

    public static T Read<T>(ReadOnlyMemory<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(json.Span, Options) ?? throw IsNull();
        }
        catch (JsonException wrong)
        {
            throw Explain<T>(wrong);
        }
    }

    private static AgentNetException IsNull() => new("invalid-json", "The body is null.");

    private static AgentNetException Explain<T>(JsonException wrong) => new("invalid-json", wrong.InnerException is JsonException
        ? $"The body is not JSON: {wrong.Message}"
        : wrong.Message == IsoTime.Advice ? $"'{wrong.Path}' is not a time. {IsoTime.Advice}"
        : $"'{wrong.Path}' is unknown or of the wrong type. {ListFields(typeof(T), wrong.Path ?? "")}", wrong);

    /// <summary>Lists the fields of the innermost object on a path such as $.of[0].call.tags.</summary>
    private static string ListFields(Type body, string path)
    {
        var owner = "The body";
        var type = Options.GetTypeInfo(body);
        foreach (var name in path.Split('.').Skip(1).SkipLast(1))
        {
            if (type.Properties.FirstOrDefault(field => field.Name.Equals(name.Split('[')[0], StringComparison.OrdinalIgnoreCase)) is not { } known) break;

            var inner = Options.GetTypeInfo(known.PropertyType);
            if (inner is { Kind: JsonTypeInfoKind.Enumerable, ElementType: { } item }) inner = Options.GetTypeInfo(item);
            if (inner.Kind != JsonTypeInfoKind.Object) break;

            owner = $"'{name}'";
            type = inner;
        }

        return $"{owner} has these fields: {string.Join(", ", type.Properties.Select(field => field.Name))}.";
    }
}
