using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.RegularExpressions;

namespace AgentNet.AI.Metering;

/// <summary>
/// An error that a model's server has sent. Its status alone does not say what to do: 429 can mean a short wait, an account without credit, or a
/// request that is too long.
/// </summary>
internal sealed partial class Refusal
{
    private readonly string _body;
    private readonly string _text;
    private readonly string? _contextField;

    /// <param name="status">The HTTP status, or 0 for an error that arrived within a stream.</param>
    private Refusal(int status, string body, TimeSpan? retryAfter = null)
    {
        var json = FindJson(body);
        var error = json?["error"] as JsonObject ?? json;
        _body = body;
        _text = json is null ? body : string.Join('\n', TextsOf(json));
        _contextField = error?["n_ctx"]?.ToString();
        Code = NameOf(error?["code"]) ?? NameOf(error?["status"]) ?? NameOf(error?["type"]);
        Param = NameOf(error?["param"]);
        Status = status > 0 ? status : GuessStatus(error);
        Kind = Sort();
        RetryAfter = Kind == RefusalKind.Temporary && (retryAfter ?? ReadRetryDelay()) is { Ticks: > 0 } wait ? wait : null;
    }

    public int Status { get; }

    public RefusalKind Kind { get; }

    /// <summary>The server's name for the error, such as insufficient_quota.</summary>
    public string? Code { get; }

    /// <summary>The field of the request that the server has refused.</summary>
    public string? Param { get; }

    /// <summary>How long the server wants no more requests, if it says so.</summary>
    public TimeSpan? RetryAfter { get; }

    /// <summary>The time until a rate limit ends.</summary>
    public TimeSpan? Wait => Status == 429 ? RetryAfter : null;

    /// <summary>The size of the model's context in tokens, if the refusal names it.</summary>
    public int? ContextTokens =>
        int.TryParse(ContextLimit().Match(_text) is { Success: true } found ? found.Groups["limit"].Value : _contextField, out var tokens) ? tokens : null;

    /// <summary>Returns null if the server has not refused anything: the connection broke, for example.</summary>
    public static Refusal? Of(Exception error) => CauseOf(error) switch
    {
        HttpRequestException { StatusCode: { } status } refused => new Refusal((int)status, refused.Message),
        HttpRequestException => null,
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
        HttpStatusCode status when (int)status >= 400 => (int)status,
        int status and >= 400 and < 600 => status,
        _ => 0,
    };

    private static object? Read(object owner, string name) => owner.GetType().GetProperties().FirstOrDefault(one => one.Name == name)?.GetValue(owner);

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

    private int GuessStatus(JsonObject? error) =>
        int.TryParse($"{error?["code"]}", out var status) && status is >= 400 and < 600 ? status
        : Mentions("rate_limit", "too_many_requests") ? 429
        : Mentions("authentication_error", "permission_error") ? 401
        : Mentions("invalid_request") || Code?.StartsWith("invalid_", StringComparison.Ordinal) == true ? 400
        : 500;

    private RefusalKind Sort()
    {
        // Alibaba uses OpenAI's code for missing credit when a limit for one minute is reached.
        if (Status == 402 || (NoCredit().IsMatch(_text) && !Mentions("#token-limit"))) return RefusalKind.NoCredit;
        if (Filtered().IsMatch(_text)) return RefusalKind.Filtered;

        // OpenAI sends 429 for a request that alone exceeds the tokens of a minute. Waiting does not help then.
        if (Status == 413 || (Status is 400 or 422 or 500 && TooLong().IsMatch(_text)) || (Status == 429 && Mentions("Request too large")))
            return RefusalKind.TooLong;

        // Groq sends 400 when the model has written a call that cannot be read, and llama.cpp 500 for features that are off.
        if (Mentions("tool_use_failed", "output_parse_failed", "json_validate_failed")) return RefusalKind.Temporary;
        if (Mentions("--jinja", "input is not supported")) return RefusalKind.Invalid;
        return Status is < 500 and not (408 or 409 or 424 or 425 or 429 or 498 or 499) or 501 ? RefusalKind.Invalid : RefusalKind.Temporary;
    }

    [GeneratedRegex(
        "insufficient_quota|billing_hard_limit|billing_not_active" // OpenAI
        + "|credit balance is too low|billing_error|reached your specified [a-z ]*usage limits" // Anthropic
        + "|credits are depleted|spending cap" // Gemini. Its "exceeded your current quota" is a limit for one minute or day.
        + "|used all available credits|exceeded_current_quota|arrearage|budget_exceeded" // xAI, Kimi, Alibaba, LiteLLM
        + "|insufficient[ _](balance|credits|funds)", // DeepSeek, Z.ai, OpenRouter
        RegexOptions.IgnoreCase)]
    private static partial Regex NoCredit();

    [GeneratedRegex(
        "content_filter|content_policy|invalid_prompt|cyber_policy|ResponsibleAIPolicyViolation" // OpenAI, Azure
        + "|content filtering policy|PROHIBITED_CONTENT" // Anthropic, Gemini
        + "|Content Exists Risk|data_inspection_failed|input was flagged|violates usage guidelines", // DeepSeek, Alibaba, OpenRouter, xAI
        RegexOptions.IgnoreCase)]
    private static partial Regex Filtered();

    [GeneratedRegex(
        "context_length_exceeded|maximum context length|string_above_max_length|context window" // OpenAI, Azure, vLLM, DeepSeek, OpenRouter
        + "|(prompt|input) is too long|exceed context limit|input token count" // Anthropic, Bedrock, Gemini
        + "|maximum prompt length|reduce the length of the messages|too large for model|too many tokens" // xAI, Groq, Mistral, Cohere
        + "|exceeded model token limit|range of input length|prompt exceeds max length" // Kimi, Alibaba, Z.ai
        + "|exceed_context_size|context size|context length of only|(than|exceeds) the context length" // llama.cpp, LM Studio, Ollama
        + "|maximum model length|`inputs` (tokens|must have less)", // vLLM, Text Generation Inference
        RegexOptions.IgnoreCase)]
    private static partial Regex TooLong();

    [GeneratedRegex(
        "((context|prompt) length (is|of only) |model with |tokens allowed \\(|tokens > |token limit: |\\(TPM\\): Limit )(?<limit>[0-9]+)",
        RegexOptions.IgnoreCase)]
    private static partial Regex ContextLimit();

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
