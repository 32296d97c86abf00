using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using AgentNet.Gateway.Workers;
using AgentNet.HostedWorkers;
using AgentNet.State;
using AgentNet.Workers;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>Registers HTTP services as agents and sends them their tasks, each as a request. All nodes know the services.</summary>
internal sealed class ServiceClient(SharedState state, WorkerClient workers, HealthProbe probe, PrivateNetworkGuard guard) : IDisposable
{
    internal const string StateKey = SystemNames.ConnectedServicesKey;
    private const int MaxAnswerBytes = 30_000_000;   // as for requests
    private const int MaxTextLength = 1000;
    private static readonly MediaTypeHeaderValue Json = new("application/json");
    private static readonly TimeSpan TimeToReturn = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(0.5);

    // Each task has its own timeout.
    private readonly HttpClient _http = new(guard.CreateHandler()) { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = MaxAnswerBytes };

    /// <summary>Registers a worker, or a service if it has an endpoint. One that is to be checked must be healthy now.</summary>
    /// <param name="client">The client that registers it, see <see cref="WorkerClient.As"/>.</param>
    /// <param name="instance">The instance whose program registers it; null for any other client.</param>
    public async Task<RegisteredAgent> IntroduceAsync(WorkerBody worker, string client, WorkerInstance? instance, CancellationToken cancellationToken = default)
    {
        // The node would send requests for it, also to the ports at localhost that AgentNet:PrivateHosts allows.
        if (instance is { IsSandbox: true } && (worker.Endpoint is not null || worker.Health is not null))
            throw new AgentNetException("not-allowed", $"{instance.Worker} runs in a sandbox, so leave out its endpoint and health address.");

        var (descriptor, check) = (worker.ToDescriptor(), worker.ToHealthCheck());
        workers.As(client).RequireOwn(worker.Id);
        if (worker.Endpoint is null) await ForgetAsync(worker.Id, cancellationToken);
        else foreach (var capability in worker.Capabilities) await guard.CheckAsync(worker.AddressOf(WorkerBody.PathOf(capability)), cancellationToken);
        if (check is not null) await probe.RequireHealthyAsync(worker.Id, check, cancellationToken);

        var agent = await workers.As(client).For(worker.Endpoint is null ? instance : null).IntroduceAsync(worker.Id, descriptor, check, cancellationToken);
        if (worker.Endpoint is not null) instance?.Watch.NoteService();
        if (worker.Endpoint is not null) await SaveAsync(worker, cancellationToken);
        return agent;
    }

    /// <summary>Removes a service. Does nothing for any other agent.</summary>
    public async Task ForgetAsync(string id, CancellationToken cancellationToken = default)
    {
        if (await FindAsync(id, cancellationToken) is not null) await state.DeleteFieldAsync(StateKey, id, cancellationToken: cancellationToken);
    }

    public void Dispose() => _http.Dispose();

    internal async IAsyncEnumerable<IReadOnlyCollection<(string Name, Uri? Url)>> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var entry in state.WatchAsync(StateKey, cancellationToken))
            yield return [.. (entry?.Names ?? []).Select(id => (id, Read(entry, id)?.Endpoint))];
    }

    /// <summary>Registers a known service again, in case it has left the registry.</summary>
    internal async Task OfferAsync(string id, CancellationToken cancellationToken)
    {
        if (await FindAsync(id, cancellationToken) is not { } service) return;

        // A client may be registering the service with another check right now.
        await workers.IntroduceAsync(id, service.ToDescriptor(), service.ToHealthCheck(), keepsStoredCheck: true, cancellationToken);
    }

    internal async Task<byte[]> CallAsync(RunAttempt run, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var service = await FindAsync(run.AgentId, cancellationToken);
        var capability = service?.Capabilities.FirstOrDefault(one => one.Name == run.Task.Capability)
            ?? throw new InvalidOperationException($"{run.AgentId} no longer offers '{run.Task.Capability}'.");
        using var answer = await PostAsync(run.AgentId, service!.AddressOf(WorkerBody.PathOf(capability)), input, cancellationToken);
        if (!answer.IsSuccessStatusCode)
        {
            var said = await answer.Content.ReadAsStringAsync(cancellationToken);
            var text = $"{(int)answer.StatusCode} {answer.ReasonPhrase}: {said[..Math.Min(said.Length, MaxTextLength)]}";
            if (answer.StatusCode == HttpStatusCode.MisdirectedRequest) throw new TaskDeclinedException(text);
            throw answer.StatusCode is >= HttpStatusCode.InternalServerError or HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests
                ? new HttpRequestException(text, null, answer.StatusCode)
                : new PermanentTaskException("tool-failed", text);
        }

        var result = await answer.Content.ReadAsByteArrayAsync(cancellationToken);
        try
        {
            return result.Length == 0 ? "null"u8.ToArray() : JsonSerializer.SerializeToUtf8Bytes(JsonElement.Parse(result), AgentJson.Options);
        }
        catch (JsonException wrong)
        {
            throw new PermanentTaskException("tool-failed", $"The service's answer is not JSON: {wrong.Message}");
        }
    }

    private static WorkerBody? Read(StateEntry? services, string id) => services?.Get<JsonElement?>(id)?.Deserialize<WorkerBody>(GatewayJson.Options);

    private async Task<WorkerBody?> FindAsync(string id, CancellationToken cancellationToken) =>
        Read(await state.FindAsync(StateKey, StateConsistency.Local, cancellationToken), id);

    /// <summary>Sends a request, and repeats it for some seconds if the service cannot be reached. A restart of the service must not use up the retries of its tasks.</summary>
    private async Task<HttpResponseMessage> PostAsync(string id, Uri address, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                using var content = new ReadOnlyMemoryContent(input) { Headers = { ContentType = Json } };
                return await _http.PostAsync(address, content, cancellationToken);
            }
            catch (HttpRequestException away) when (away.HttpRequestError == HttpRequestError.ConnectionError)
            {
                if (Stopwatch.GetElapsedTime(started) > TimeToReturn)
                {
                    workers.CheckHealth(id);
                    throw;
                }

                await Task.Delay(TryAgainAfter, cancellationToken);
            }
        }
    }

    private Task SaveAsync(WorkerBody service, CancellationToken cancellationToken)
    {
        // These are in WorkerHealthChecks, and nodes of earlier versions refuse fields that they do not know.
        var known = service with { HealthIntervalMs = null, HealthTimeoutMs = null, HealthMaxFailures = null };
        return state.SetFieldAsync(StateKey, service.Id, JsonSerializer.SerializeToElement(known, GatewayJson.Options), durable: true, cancellationToken: cancellationToken);
    }
}
