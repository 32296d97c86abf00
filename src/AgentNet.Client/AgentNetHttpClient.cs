using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using AgentNet.Client;
using Microsoft.Extensions.Logging;

namespace AgentNet;

/// <summary>
/// Uses a cluster by HTTP. When a node dies, requests, waits and streams continue at another one, and nothing is done twice.
/// One client is enough for a program, and all threads can use it. Failures are thrown as <see cref="AgentNetHttpException"/>.
/// </summary>
public sealed partial class AgentNetHttpClient : IDisposable
{
    // How long a node may wait before it answers. Many proxies and resilience handlers time out after 10 s.
    private const int SecondsToWait = 8;
    private static readonly TimeSpan MinWait = TimeSpan.FromSeconds(SecondsToWait / 2);

    private readonly HttpClient? _ownHttp;
    private readonly JsonSerializerOptions _json;

    /// <param name="address">The address of any node, such as http://localhost:8080.</param>
    /// <param name="apiKey">One of the node's Gateway:ApiKeys, if it has any.</param>
    public AgentNetHttpClient(string address, string? apiKey = null)
        : this(new AgentNetHttpClientOptions { Nodes = { ClientSettings.ParseNode(address) }, ApiKey = apiKey })
    {
    }

    public AgentNetHttpClient(AgentNetHttpClientOptions options, ILogger<AgentNetHttpClient>? logger = null)
        : this(NodeHandler.CreateClient(options), ownsHttp: true, options, new NodeDirectory(options), logger)
    {
    }

    /// <summary>Uses an HttpClient that the program has configured with services.AddHttpClient&lt;AgentNetHttpClient&gt;().</summary>
    public AgentNetHttpClient(HttpClient http, AgentNetHttpClientOptions options, ILogger<AgentNetHttpClient>? logger = null)
        : this(http, ownsHttp: false, options, new NodeDirectory(options), logger)
    {
    }

    internal AgentNetHttpClient(HttpClient http, bool ownsHttp, AgentNetHttpClientOptions options, NodeDirectory nodes, ILogger? logger = null) =>
        (_ownHttp, Connection, _json) = (ownsHttp ? http : null, new NodeConnection(http, options, nodes, logger), ContentJson.Complete(options.Json));

    internal NodeConnection Connection { get; }

    /// <summary>
    /// Submits a task, waits until it has ended, and returns its result. If the task fails, the exception says why. Cancelling the call ends only
    /// the wait: to cancel the task, use <see cref="CancelAsync"/>.
    /// </summary>
    /// <param name="capability">The name of a capability, as `agentnet agents` lists it.</param>
    /// <param name="input">Any object that can be serialized as JSON.</param>
    public async Task<T?> CallAsync<T>(
        string capability, object? input = null, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        await RunAsync<T>(CreateSubmission(capability, input, options), cancellationToken);

    /// <summary>The earlier name of <see cref="CallAsync{T}(string, object?, RemoteTaskOptions?, CancellationToken)"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<T?> AskAsync<T>(string capability, object? input = null, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        CallAsync<T>(capability, input, options, cancellationToken);

    /// <summary>Submits a task and returns its id. The cluster then completes the task, even if this program ends.</summary>
    public async Task<string> SubmitAsync(string capability, object? input = null, RemoteTaskOptions? options = null, CancellationToken cancellationToken = default) =>
        (await SubmitAsync(CreateSubmission(capability, input, options), "?wait=0", cancellationToken)).Id;

    /// <summary>Waits until a task has ended, and returns its result. If it has already ended, the result is returned at once.</summary>
    public async Task<T?> WaitAsync<T>(string taskId, CancellationToken cancellationToken = default) => await ReadEndAsync<T>(taskId, task: null, cancellationToken);

    /// <summary>Returns the current state of a task.</summary>
    public Task<RemoteTask> GetTaskAsync(string taskId, CancellationToken cancellationToken = default) => GetTaskAsync(taskId, "", cancellationToken);

    /// <summary>Cancels a task and its sub-tasks. Returns how many tasks were cancelled.</summary>
    public async Task<int> CancelAsync(string taskId, string? reason = null, CancellationToken cancellationToken = default) =>
        (await SendAsync(HttpMethod.Post, $"{PathOf(taskId)}/cancel", new Cancellation(reason), ApiJson.Default.Cancellation, ApiJson.Default.CancelledTasks, cancellationToken)).Cancelled;

    /// <summary>Returns all open questions that agents ask users, the oldest first. <see cref="ListQuestionsAsync"/> returns them in pages.</summary>
    public async Task<IReadOnlyList<RemoteQuestion>> GetQuestionsAsync(CancellationToken cancellationToken = default) =>
        (await Connection.ReadAsync(new NodeRequest(HttpMethod.Get, "/v1/inbox"), ApiJson.Default.ListRemoteQuestion, cancellationToken))!;

    /// <summary>Returns a page of the open questions, the oldest first. An empty page follows the last one.</summary>
    /// <param name="after">The <see cref="RemoteQuestion.Number"/> of the last question of the previous page.</param>
    /// <param name="limit">From 1 to 1000.</param>
    public async Task<IReadOnlyList<RemoteQuestion>> ListQuestionsAsync(long after = 0, int limit = 100, CancellationToken cancellationToken = default)
    {
        var request = new NodeRequest(HttpMethod.Get, FormattableString.Invariant($"/v1/inbox?after={after}&pageSize={limit}"));
        var found = (await Connection.ReadAsync(request, ApiJson.Default.ListRemoteQuestion, cancellationToken))!;

        // A node of an earlier version answers with all questions, without numbers. They are one page, after which nothing follows.
        return found is not [{ Number: 0 }, ..] ? found : after == long.MaxValue ? [] : found.ConvertAll(question => question with { Number = long.MaxValue });
    }

    /// <summary>Answers a question. Exactly one answer counts: later ones are refused with question-closed.</summary>
    /// <param name="by">The name of the user who answers. It is not needed if the <see cref="AgentNetHttpClientOptions.ApiKey"/> is a token.</param>
    public Task AnswerAsync(string questionId, string answer, string? by = null, CancellationToken cancellationToken = default) => SendAsync(
        HttpMethod.Post, $"/v1/inbox/{Escape(questionId)}", new AnswerToQuestion(answer, by), ApiJson.Default.AnswerToQuestion, ApiJson.Default.JsonElement, cancellationToken);

    /// <summary>Answers a typed question with a value that fits its <see cref="RemoteQuestion.Schema"/>. Another one is refused with invalid-answer.</summary>
    /// <param name="by">The name of the user who answers. It is not needed if the <see cref="AgentNetHttpClientOptions.ApiKey"/> is a token.</param>
    public Task AnswerAsync<T>(string questionId, T value, string? by = null, CancellationToken cancellationToken = default)
    {
        var json = JsonSerializer.SerializeToElement(value, TypeOf<T>());
        return AnswerAsync(questionId, json.ValueKind == JsonValueKind.String ? json.GetString()! : json.GetRawText(), by, cancellationToken);
    }

    /// <summary>Creates a short token, with which the page of a user calls one agent. The client must speak for users, or have the role full.</summary>
    public Task<RemoteToken> CreateTokenAsync(string person, string agent, RemoteTokenOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = new TokenRequest(
            person, agent, options?.Tenant, options?.Only, options?.Budget, options?.Roles, Duration.ToMilliseconds(options?.Lifetime));
        return SendAsync(HttpMethod.Post, "/v1/people/tokens", request, ApiJson.Default.TokenRequest, ApiJson.Default.RemoteToken, cancellationToken);
    }

    /// <summary>Sends any other request of the API, which /openapi/v1.json of a node describes. When the node dies, the request is repeated, unless it is a POST.</summary>
    /// <param name="path">The path and query, such as /v1/agents?capability=greet.</param>
    public async Task<T?> SendAsync<T>(HttpMethod method, string path, object? body = null, CancellationToken cancellationToken = default) =>
        await SendAsync<T>(method, path, body, mayRepeat: method != HttpMethod.Post, cancellationToken);

    internal Task<T?> SendAsync<T>(HttpMethod method, string path, object? body, bool mayRepeat, CancellationToken cancellationToken) => Connection.ReadAsync(
        new NodeRequest(method, path, body is null ? null : JsonSerializer.SerializeToUtf8Bytes(body, _json.GetTypeInfo(body.GetType()))) { MayRepeat = mayRepeat },
        TypeOf<T>(), cancellationToken);

    public void Dispose() => _ownHttp?.Dispose();

    private static string PathOf(string taskId) => $"/v1/tasks/{Escape(taskId)}";

    /// <summary>Escapes an id for use in a path. An empty id, "." and ".." are refused, since the path would mean something else.</summary>
    private static string Escape(string id) => id is "" or "." or ".." ? throw new AgentNetHttpException("invalid-id", $"'{id}' is not a valid id.") : Uri.EscapeDataString(id);

    private Submission CreateSubmission(string capability, object? input, RemoteTaskOptions? options, Type? inputType = null) =>
        new(capability, input is null ? null : JsonSerializer.SerializeToElement(input, _json.GetTypeInfo(inputType ?? input.GetType())), options ?? new());

    private async Task<T?> RunAsync<T>(Submission submission, CancellationToken cancellationToken) =>
        await ReadEndAsync<T>(submission.Id, await SubmitAsync(submission, $"?wait={SecondsToWait}", cancellationToken), cancellationToken);

    /// <summary>The id makes a repeated submission the same task.</summary>
    private Task<RemoteTask> SubmitAsync(Submission submission, string query, CancellationToken cancellationToken) => AboutAsync(submission.Id, () =>
        SendAsync(HttpMethod.Post, $"/v1/tasks{query}", submission, ApiJson.Default.Submission, ApiJson.Default.RemoteTask, cancellationToken));

    private Task<RemoteTask> GetTaskAsync(string taskId, string query, CancellationToken cancellationToken) => AboutAsync(taskId, async () =>
        (await Connection.ReadAsync(new NodeRequest(HttpMethod.Get, $"{PathOf(taskId)}{query}"), ApiJson.Default.RemoteTask, cancellationToken))!);

    private async Task<T?> ReadEndAsync<T>(string taskId, RemoteTask? task, CancellationToken cancellationToken)
    {
        while (task?.HasEnded != true)
        {
            var asked = Stopwatch.GetTimestamp();
            task = await GetTaskAsync(taskId, $"?wait={SecondsToWait}", cancellationToken);

            // A node that is stopping answers without waiting.
            if (!task.HasEnded && Stopwatch.GetElapsedTime(asked) < MinWait) await Connection.LeaveNodeAsync(cancellationToken);
        }

        if (!task.IsCompleted) throw FailureOf(taskId, task.Problem);

        // A large result is not part of the task, and is read from its own path.
        return await AboutAsync(taskId, async () => task.Result.ValueKind != JsonValueKind.Undefined
            ? Read<T>(task.Result)
            : Read<T>((await Connection.ReadAsync(new NodeRequest(HttpMethod.Get, $"{PathOf(taskId)}/result"), ApiJson.Default.JsonElement, cancellationToken))!));
    }

    private static AgentNetHttpException FailureOf(string taskId, RemoteTaskProblem? problem) =>
        new(problem?.Code ?? "cancelled", problem?.Message ?? "The task was cancelled.") { TaskId = taskId, HasTaskFailed = true };

    private T? Read<T>(JsonElement content, string name = "result")
    {
        // A program that is compiled ahead of time need not list this type.
        if (typeof(T) == typeof(JsonElement)) return (T)(object)content;

        try
        {
            return content.Deserialize(TypeOf<T>());
        }
        catch (JsonException wrong)
        {
            throw new AgentNetHttpException(
                "result-mismatch", $"The {name} is not a {typeof(T).Name}: {wrong.Message} Ask for another type, such as JsonElement.", cause: wrong);
        }
    }

    internal JsonTypeInfo<T> TypeOf<T>() => (JsonTypeInfo<T>)_json.GetTypeInfo(typeof(T));

    private async Task<TResult> SendAsync<TBody, TResult>(
        HttpMethod method, string path, TBody body, JsonTypeInfo<TBody> bodyType, JsonTypeInfo<TResult> resultType, CancellationToken cancellationToken) =>
        (await Connection.ReadAsync(new NodeRequest(method, path, JsonSerializer.SerializeToUtf8Bytes(body, bodyType)), resultType, cancellationToken))!;

    /// <summary>Adds the id of the task to exceptions, so that the caller can wait for it again after the connection was lost.</summary>
    private static async Task<T> AboutAsync<T>(string taskId, Func<Task<T>> request)
    {
        try
        {
            return await request();
        }
        catch (AgentNetHttpException failure)
        {
            failure.TaskId = taskId;
            throw;
        }
    }
}
