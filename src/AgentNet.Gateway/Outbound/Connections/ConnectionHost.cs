using System.Diagnostics;
using AgentNet.AI.Exchanges.Files;
using AgentNet.Gateway.Connections;
using AgentNet.Workers;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>Fetches the tasks of connected servers and services, and sends them there. Every node does so, so that the others continue when one dies.</summary>
internal sealed class ConnectionHost(
    ConnectionClient connections, ServiceClient services, WorkerClient workers, PayloadStore payloads, ConsentWait consent, LastToolLists lists,
    AgentRegistry registry, ILogger<ConnectionHost> logger, IHost host) : BackgroundService
{
    // After this time, the list of tools is read again.
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RenewAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RefusalInterval = TimeSpan.FromSeconds(0.5);

    // A program may call a tool right after its start. The call then waits until the server has listed its tools, or has failed to.
    private readonly Dictionary<string, TaskCompletionSource> _firstContacts =
        connections.Configured.ToDictionary(one => one.Name, one => registry.Expected.Add(one.Name));

    private delegate Task<byte[]> Call(RunAttempt run, ReadOnlyMemory<byte> input, CancellationToken stop);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await host.WaitUntilReadyAsync(stoppingToken);
        await Task.WhenAll(
            FollowAsync("Connection", connections.WatchAsync, ServeConnectionAsync, stoppingToken),
            FollowAsync("Service", services.WatchAsync, ServeServiceAsync, stoppingToken));
    }

    /// <summary>Serves each connection or service until it is removed.</summary>
    private Task FollowAsync(
        string kind,
        Func<CancellationToken, IAsyncEnumerable<IReadOnlyCollection<(string Name, Uri? Url)>>> watch,
        Func<string, CancellationToken, Task> serve,
        CancellationToken stop)
    {
        var served = new Dictionary<(string Name, Uri? Url), CancellationTokenSource>();
        return RepeatAsync($"{kind}s are", FollowOnceAsync, stop);

        async Task FollowOnceAsync(CancellationToken stop)
        {
            await foreach (var known in watch(stop))
            {
                foreach (var gone in served.Keys.Except(known).ToList())
                    if (served.Remove(gone, out var end)) await end.CancelAsync();
                foreach (var added in known.Except(served.Keys).ToList())
                {
                    served[added] = CancellationTokenSource.CreateLinkedTokenSource(stop);
                    _ = RepeatAsync($"{kind} {added.Name} is", end => serve(added.Name, end), served[added].Token);
                }
            }
        }
    }

    private async Task RepeatAsync(string what, Func<CancellationToken, Task> work, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await work(stop);
            }
            catch (Exception failure)
            {
                if (stop.IsCancellationRequested) return;
                logger.LogWarning("{Connection} interrupted: {Reason} Trying again in {Seconds} s.", what, failure.Message, TryAgainAfter.TotalSeconds);
                await Task.Delay(TryAgainAfter, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task ServeConnectionAsync(string name, CancellationToken stop)
    {
        var firstContact = _firstContacts.GetValueOrDefault(name);
        try
        {
            using var session = new ToolSession(name, await connections.OpenAsync(name, stop), logger, stop);
            var server = session.Server;
            while (true)
            {
                var listed = server is PersonalServer personal
                    ? await lists.ListAsync(name, personal, stop)
                    : await ConnectionClient.ListToolsAsync(name, server, stop);
                var tools = ConnectedTool.NameCapabilities(listed, name).ToDictionary(one => one.Value, one => one.Key);
                var agents = await connections.OfferAsync(name, server.Kind, listed, stop);
                firstContact?.TrySetResult();
                Call call = (run, input, end) => CallAsync(name, server, tools.GetValueOrDefault(run.Task.Capability), run, input, end);
                void Start(RunAttempt run) => session.KeepOpenFor(RunAsync(run, call, stop));
                await (agents.Count > 0 ? Task.WhenAll(agents.Select(agent => FetchAsync(agent, Start, stop))) : Task.Delay(LookAgainAfter, stop));
            }
        }
        catch (AgentNetException failure) when (KeyRefusals.Describe(failure, name) is { } message)
        {
            logger.LogWarning("{Reason} The calls of its tools fail until then.", message);
            firstContact?.TrySetResult();
            await FailCallsAsync(name, message, stop);
        }
        finally
        {
            firstContact?.TrySetResult();
        }
    }

    private async Task<byte[]> CallAsync(string name, IToolServer server, string? tool, RunAttempt run, ReadOnlyMemory<byte> input, CancellationToken stop)
    {
        if (tool is null) throw new PermanentTaskException("tool-failed", $"'{name}' no longer offers the tool of '{run.Task.Capability}'.");

        try
        {
            var answer = await server.CallAsync(tool, new ToolCall(run.Task.Id, input, run.Number, run.Task.Person), stop);
            if (answer.Parts is { } parts) await payloads.Patient.AddAsync(run.Attempt.TaskId, ToolResult.NameOfParts(answer.Result), parts, stop);
            return answer.Result;
        }
        catch (Exception failure) when (KeyRefusals.Describe(failure, name) is { } message)
        {
            throw new HttpRequestException(message, failure);
        }
    }

    /// <summary>
    /// Fails the calls for a while, since waiting does not mend a key. Another node may have a valid one already, so this takes only the calls for which no
    /// node is waiting, and leaves them their retries.
    /// </summary>
    private async Task FailCallsAsync(string name, string message, CancellationToken stop)
    {
        for (var started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < LookAgainAfter; await Task.Delay(RefusalInterval, stop))
        {
            foreach (var agent in connections.GetAgents(name))
            {
                while (await workers.FetchAsync(agent, TimeSpan.Zero, stop) is { } run)
                    await workers.FailAsync(new WorkToken(run.AgentId, run.Attempt), new Problem("connection-failed", message), isPermanent: false, stop);
            }
        }
    }

    private async Task ServeServiceAsync(string id, CancellationToken stop)
    {
        await services.OfferAsync(id, stop);
        await FetchAsync(id, run => _ = RunAsync(run, services.CallAsync, stop), stop);
    }

    private async Task FetchAsync(string agentId, Action<RunAttempt> start, CancellationToken stop)
    {
        var started = Stopwatch.GetTimestamp();
        while (LookAgainAfter - Stopwatch.GetElapsedTime(started) is { Ticks: > 0 } left)
            if (await workers.FetchAsync(agentId, left, stop) is { } run) start(run);
    }

    private async Task RunAsync(RunAttempt run, Call call, CancellationToken stop)
    {
        var work = new WorkToken(run.AgentId, run.Attempt);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var renewal = RenewAsync(work, end);
        try
        {
            var input = await payloads.ReadAsync(run.Task.Input, end.Token);
            await workers.CompleteAsync(work, await call(run, input, end.Token), end.Token);
        }
        catch (ConsentNeededException needed)
        {
            await consent.BeginAsync(run, needed, end.Token);
        }
        catch (TaskDeclinedException declined)
        {
            await workers.DeclineAsync(work, declined.Message, end.Token);
        }
        catch (Exception failure) when (failure is not AgentNetException && !end.IsCancellationRequested)
        {
            var problem = new Problem((failure as PermanentTaskException)?.Code ?? "connection-failed", failure.Message);
            await workers.FailAsync(work, problem, isPermanent: failure is PermanentTaskException, end.Token);
        }
        catch (Exception over)
        {
            // The task was cancelled, or its lease ends soon and it is retried.
            logger.LogDebug(over, "The call for task {TaskId} of {AgentId} ended without a result.", run.Task.Id, run.AgentId);
        }
        finally
        {
            await end.CancelAsync();
            await renewal;
        }
    }

    /// <summary>Renews the lease until the call ends, and cancels the call when the task was cancelled.</summary>
    private async Task RenewAsync(WorkToken work, CancellationTokenSource call)
    {
        while (!call.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(RenewAfter, call.Token);
                await workers.RenewAsync(work, call.Token);
            }
            catch (AgentNetException lost) when (lost.Code == "attempt-lost")
            {
                await call.CancelAsync();
            }
            catch (Exception passing) when (passing is AgentNetException or OperationCanceledException)
            {
                // The call has ended, or the coordinator is moving to another node, which takes less time than a lease lasts.
            }
        }
    }
}
