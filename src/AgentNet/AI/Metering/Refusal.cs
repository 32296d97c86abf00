using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.RegularExpressions;

namespace AgentNet.AI.Metering;

/// <summary>
/// An error that a model's server has sent. Its status alone does not say what to do: 429 can mean a short wait, an account without credit, or a
/// request that is too long. The words for each of these are in the table of <see cref="Provider"/>.
/// </summary>
internal sealed partial class Refusal
{
    private static readonly Regex WrongKey = Provider.Join(provider => provider.WrongKey);
    private static readonly Regex NoModel = Provider.Join(provider => provider.NoModel);
    private static readonly Regex NoCredit = Provider.Join(provider => provider.NoCredit);
    private static readonly Regex Filtered = Provider.Join(provider => provider.Filtered);
    private static readonly Regex TooLong = Provider.Join(provider => provider.TooLong);
    private static readonly Regex Temporary = Provider.Join(provider => provider.Temporary);
    private static readonly Regex Invalid = Provider.Join(provider => provider.Invalid);
    private static readonly Regex ContextSize = Provider.Join(provider => provider.BeforeContextSize, following: "(?<size>[0-9]+)(?![0-9]*[,.][0-9]{3})");

    private readonly string _body;
    private readonly string _text;
    private readonly string _words;
    private readonly string? _contextField;

    /// <param name="status">The HTTP status, or 0 for an error that arrived within a stream.</param>
    /// <param name="code">The server's name for the error, if the client has taken it out of the body.</param>
    private Refusal(int status, string body, TimeSpan? retryAfter = null, string? code = null)
    {
        var json = FindJson(body);
        var error = json?["error"] as JsonObject ?? json;
        _body = body;
        _text = json is null ? body : string.Join('\n', TextsOf(json).Prepend(body[..body.IndexOf('{')]));
        _words = $"code {error?["code"] as JsonValue}\n{_text}";
        _contextField = error?["n_ctx"]?.ToString();
        Code = NameOf(code) ?? NameOf(error?["code"]) ?? NameOf(error?["status"]) ?? NameOf(error?["type"]);
        Param = NameOf(error?["param"]);
        Status = status > 0 ? status : GuessStatus(error);
        Kind = Sort();
        RetryAfter = Kind == RefusalKind.Temporary && (retryAfter ?? ReadRetryDelay()) is { Ticks: > 0 } wait ? wait : null;
    }

    public int Status { get; }

    public RefusalKind Kind { get; }

    public bool IsAboutKey => Kind == RefusalKind.Invalid && !IsAboutModel && (Status is 401 or 403 || Says(WrongKey));

    /// <summary>Whether the model is retired, or the server has never had it.</summary>
    public bool IsAboutModel => Kind == RefusalKind.Invalid && Status != 401 && Param is null or "model" && !Says(Invalid)
        && (Status is 404 or 410 || Says(NoModel));

    /// <summary>Whether the model will answer no request until its account or its settings change.</summary>
    public bool IsLasting => Kind == RefusalKind.NoCredit || IsAboutModel;

    /// <summary>The server's name for the error, such as insufficient_quota.</summary>
    public string? Code { get; }

    /// <summary>The field of the request that the server has refused.</summary>
    public string? Param { get; }

    /// <summary>How long the server wants no more requests, if it says so.</summary>
    public TimeSpan? RetryAfter { get; }

    /// <summary>The time until a rate limit ends, for which a task is postponed even if it does not wait for models.</summary>
    public TimeSpan? Wait => Status == 429 && Postpones ? RetryAfter : null;

    /// <summary>The size of the model's context in tokens, if the refusal names it.</summary>
    public int? ContextTokens =>
        int.TryParse(ContextSize.Match(_text) is { Success: true } found ? found.Groups["size"].Value : _contextField, out var tokens) ? tokens : null;

    private bool Postpones { get; init; } = true;

    /// <summary>Returns null if the server has not refused anything: the connection broke, for example.</summary>
    public static Refusal? Of(Exception error) => CauseOf(error) switch
    {
        HttpRequestException { StatusCode: { } status } refused => new Refusal((int)status, refused.Message),

        // Google's client has a property of its own for the status. Gemini names a time also for a request that no minute's quota can hold, and
        // only the coordinator limits how long a task waits.
        HttpRequestException own => StatusOf(own) is > 0 and var status
            ? new Refusal(status, own.Message, code: Read(own, "Status") as string) { Postpones = false }
            : null,
        var other when IsOfClientModel(other) => OfClientModel(other),
        var other => OfOtherClient(other),
    };

    public static Refusal Of(int status, string body) => new(status, body);

    /// <param name="response">A PipelineResponse whose content is buffered.</param>
    public static Refusal OfResponse(int status, object response) => new(
        status,
        $"{Read(response, "Content")}",
        status is 429 or 503 ? ReadRetryAfter((IEnumerable<KeyValuePair<string, string>>)Read(response, "Headers")!) : null);

    /// <summary>Returns the exception for an error that a server has sent with the status 200.</summary>
    public static HttpRequestException InAnswer(JsonNode error)
    {
        var body = new JsonObject { ["error"] = error.DeepClone() }.ToJsonString();
        return new HttpRequestException(body, null, (HttpStatusCode)new Refusal(0, body).Status);
    }

    /// <summary>Returns the original exception, which clients wrap. After several attempts it is that of the last one.</summary>
    public static Exception CauseOf(Exception error) => error switch
    {
        AggregateException { InnerExceptions: [.., var last] } => CauseOf(last),
        { InnerException: { } cause } when IsOfClientModel(error) && Read(error, "Status") is 0 => CauseOf(cause),
        { InnerException: HttpRequestException cause } and not OperationCanceledException when StatusOf(error) == 0 => cause,
        _ => error,
    };

    public bool Mentions(params string[] words) => words.Any(word => _text.Contains(word, StringComparison.OrdinalIgnoreCase));

    // OpenAI's library throws this type, whose package only programs with that library have.
    private static bool IsOfClientModel(Exception error) => error.GetType().FullName == "System.ClientModel.ClientResultException";

    private static Refusal? OfClientModel(Exception error) => Read(error, "Status") is not (int status and > 0) ? null
        : error.GetType().GetMethod("GetRawResponse")!.Invoke(error, null) is { } response ? OfResponse(status, response)
        : new Refusal(status, error.Message);

    /// <summary>Reads the exceptions of libraries that this package does not reference, such as those of Anthropic, Azure and AWS.</summary>
    private static Refusal? OfOtherClient(Exception error)
    {
        var body = $"{Read(error, "ResponseBody") ?? Read(error, "Body")}" is { Length: > 0 } known ? known : error.Message;
        return StatusOf(error) > 0 || FindJson(body)?["error"] is JsonObject ? new Refusal(StatusOf(error), body) : null;
    }

    private static int StatusOf(Exception error) => (Read(error, "StatusCode") ?? Read(error, "Status")) switch
    {
        HttpStatusCode status when (int)status >= 300 => (int)status,
        int status and >= 400 and < 600 => status,
        _ => 0,
    };

    // A class may hide a property of its base class.
    private static object? Read(object owner, string name) =>
        owner.GetType().GetProperties().Where(one => one.Name == name).Select(one => one.GetValue(owner)).FirstOrDefault(value => value is not null);

    private static JsonObject? FindJson(string body)
    {
        // Gemini wraps its error in a list, and libraries put words around it.
        var (start, end) = (body.IndexOf('{'), body.LastIndexOf('}'));
        try
        {
            var options = new JsonDocumentOptions { AllowDuplicateProperties = false };
            return start >= 0 && end > start ? JsonNode.Parse(body[start..(end + 1)], documentOptions: options) as JsonObject : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Leaves out the fields that repeat the prompt or the answer, whose words must not decide anything.</summary>
    private static IEnumerable<string> TextsOf(JsonNode? node) => node switch
    {
        JsonObject fields =>
            fields.Where(field => field.Key is not ("input" or "failed_generation" or "flagged_input")).SelectMany(field => TextsOf(field.Value)),
        JsonArray items => items.SelectMany(TextsOf),
        _ => [$"{node}"],
    };

    /// <summary>Accepts only names, since they are shown to users: some servers put sentences into these fields, which may quote the prompt.</summary>
    private static string? NameOf(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String && Name().IsMatch($"{node}") ? $"{node}" : null;

    private static TimeSpan? ReadRetryAfter(IEnumerable<KeyValuePair<string, string>> headers) =>
        headers.FirstOrDefault(header => header.Key.Equals("Retry-After", StringComparison.OrdinalIgnoreCase)).Value is { } after
        && RetryConditionHeaderValue.TryParse(after, out var retry)
            ? retry.Delta ?? retry.Date - TimeProvider.System.GetUtcNow()
            : null;

    private TimeSpan? ReadRetryDelay() =>
        RetryDelay().Match(_body) is { Success: true } found ? TimeSpan.FromSeconds(double.Parse(found.Groups[1].Value, CultureInfo.InvariantCulture)) : null;

    private bool Says(Regex words) => words.IsMatch(_words);

    private int GuessStatus(JsonObject? error) =>
        int.TryParse($"{error?["code"] ?? error?["status_code"]}", out var status) && status is >= 400 and < 600 ? status
        : Mentions("rate_limit", "too_many_requests") ? 429
        : Says(WrongKey) || Mentions("permission_error") ? 401
        : Says(NoModel) ? 404
        : Mentions("invalid_request") || Code?.StartsWith("invalid_", StringComparison.Ordinal) == true ? 400
        : 500;

    private RefusalKind Sort()
    {
        if (Says(Temporary)) return RefusalKind.Temporary;
        if (Status == 402 || Says(NoCredit)) return RefusalKind.NoCredit;
        if (Says(Filtered)) return RefusalKind.Filtered;

        // OpenAI sends 429 for a request that alone exceeds the tokens of a minute. Waiting does not help then.
        if (Status == 413 || (Status is 400 or 403 or 422 or 500 && Says(TooLong)) || (Status == 429 && Mentions("Request too large")))
            return RefusalKind.TooLong;

        return Says(Invalid) || Status is < 500 and not (408 or 409 or 424 or 425 or 429 or 498 or 499) or 501 ? RefusalKind.Invalid : RefusalKind.Temporary;
    }

    // Gemini sends no header Retry-After.
    [GeneratedRegex("\"retryDelay\": ?\"([0-9]{1,6}(\\.[0-9]+)?)s\"")]
    private static partial Regex RetryDelay();

    [GeneratedRegex(@"\A(?!sk-)[A-Za-z0-9_.\[\]-]{1,64}\z")]
    private static partial Regex Name();
}

internal enum RefusalKind
{
    /// <summary>The key, the model's name or a part of the request is wrong. The same request would be refused again.</summary>
    Invalid,
    NoCredit,
    Filtered,
    TooLong,
    Temporary,
}
