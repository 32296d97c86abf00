using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using A2A;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>
/// Manages the subscriptions of clients to changes of a task. Each subscription is itself a task for a <see cref="PushAgent"/>, so
/// it survives the loss of its node, and is retried.
/// </summary>
internal sealed class PushNotifications(TaskClient tasks, PayloadStore payloads, PrivateNetworkGuard guard) : IDisposable
{
    /// <summary>The name of the payload that contains a subscription. It is not the input of the task, which would reveal its secrets.</summary>
    private const string Content = "subscription";

    private static readonly TimeSpan LongestTask = TimeSpan.FromDays(30);

    private readonly HttpClient _http = CreateClient(guard);

    /// <summary>Refuses an address that is invalid or leads to a private network.</summary>
    public Task CheckAsync(PushNotificationConfig config, CancellationToken cancellationToken) => Uri.TryCreate(config.Url, UriKind.Absolute, out var url)
        ? guard.CheckAsync(url, cancellationToken)
        : throw new A2AException($"'{config.Url}' is not an address to call.", A2AErrorCode.InvalidParams);

    /// <summary>Adds a subscription, or replaces the one with the same id. Without an id it gets one that depends on its address, so a repeated request adds no second one.</summary>
    public async Task<PushNotificationConfig> SubscribeAsync(string taskId, PushNotificationConfig config, AgentAddress address, CancellationToken cancellationToken)
    {
        await CheckAsync(config, cancellationToken);
        if (string.IsNullOrEmpty(config.Id)) config.Id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(config.Url)).AsSpan(0, 8));
        await UnsubscribeAsync(taskId, config.Id, cancellationToken);

        var id = TenantId.Add(Tenant.Current.Name, Guid.CreateVersion7().ToString("n"));
        await payloads.AddAsync(id, Content, JsonSerializer.SerializeToUtf8Bytes(new PushSubscription(taskId, config, address), A2AJson.Options), cancellationToken);
        await tasks.SubmitAsync(
            new TaskRequest
            {
                Id = id,
                Name = config.Id,
                Capability = PushAgent.Capability,
                BatchId = BatchOf(taskId),
                Timeout = (long)LongestTask.TotalMilliseconds,
                MaxRetries = 20,
            },
            cancellationToken);
        return config;
    }

    public async Task<List<PushNotificationConfig>> FindAsync(string taskId, CancellationToken cancellationToken)
    {
        var found = await Task.WhenAll((await FindTasksAsync(taskId, cancellationToken)).Select(task => ReadAsync(task.Request.Id, cancellationToken)));
        return [.. found.OfType<PushSubscription>().Select(one => one.Config)];
    }

    public async Task UnsubscribeAsync(string taskId, string id, CancellationToken cancellationToken)
    {
        foreach (var task in (await FindTasksAsync(taskId, cancellationToken)).Where(task => task.Request.Name == id))
            await tasks.CancelAsync(new CancelTasks { TaskId = task.Request.Id, Reason = "The subscription was deleted or replaced." }, cancellationToken);
    }

    /// <summary>Returns null for the subscription of a tenant that an earlier version has stored, since it lacks the tenant.</summary>
    public async Task<PushSubscription?> ReadAsync(string id, CancellationToken cancellationToken) =>
        await payloads.FindAsync(TenantId.Add(Tenant.Current.Name, id), Content, cancellationToken) is { } content
            ? JsonSerializer.Deserialize<PushSubscription>(content, A2AJson.Options)
            : null;

    public async Task NotifyAsync(PushNotificationConfig config, StreamResponse content, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, config.Url)
        {
            Content = JsonContent.Create(content, new MediaTypeHeaderValue(A2AJson.ContentType), A2AJson.Options),
        };
        if (!string.IsNullOrEmpty(config.Token)) request.Headers.TryAddWithoutValidation("X-A2A-Notification-Token", config.Token);
        if (config.Authentication is { } authentication)
            request.Headers.TryAddWithoutValidation("Authorization", $"{authentication.Scheme} {authentication.Credentials}");
        try
        {
            using var answer = await _http.SendAsync(request, cancellationToken);
            answer.EnsureSuccessStatusCode();
        }
        catch (HttpRequestException refused) when (refused.InnerException is AgentNetException { Code: "private-address" } wrong)
        {
            throw new PermanentTaskException(wrong.Code, wrong.Message, wrong);
        }
        catch (Exception failed) when (failed is HttpRequestException or TaskCanceledException { InnerException: TimeoutException })
        {
            throw new AgentNetException("push-failed", $"{new Uri(config.Url).Host} did not accept the notification: {failed.Message}", failed);
        }
    }

    public void Dispose() => _http.Dispose();

    private static HttpClient CreateClient(PrivateNetworkGuard guard)
    {
        // The secrets that a client has provided for its own address must not reach another one.
        var handler = guard.CreateHandler();
        handler.AllowAutoRedirect = false;
        return new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(15) };
    }

    // A client may give its own tasks the same batch.
    private async Task<IEnumerable<TaskInfo>> FindTasksAsync(string taskId, CancellationToken cancellationToken) =>
        (await tasks.FindAsync(new FindTasks { BatchId = BatchOf(taskId), Limit = 1000 }, cancellationToken))
            .Where(task => task.EndedAt == 0 && task.Request.Capability == PushAgent.Capability);

    private static string BatchOf(string taskId) => TaskIds.Below(taskId, "push");
}

/// <summary>A subscription to the changes of a task.</summary>
/// <param name="Address">The address at which the client reaches this network, for links to results.</param>
internal sealed record PushSubscription(string TaskId, PushNotificationConfig Config, AgentAddress Address);
