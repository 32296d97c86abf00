using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Common.Compatibility;
using AgentNet.People;
using AgentNet.Signals;
using AgentNet.Tasks.People;
using AgentNet.Tenants;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Testing;

/// <summary>
/// A network in the process of a test, with no ports and no files. Each of its methods returns when all tasks have ended or wait. Its clock stands still
/// until the test waits for a result or a question, or calls <see cref="AdvanceAsync"/>. See docs/durable/testing.md.
/// </summary>
public sealed partial class TestNetwork : IAsyncDisposable
{
    private readonly TestNetworkOptions _options;
    private readonly TestNode _node;
    private readonly TestClock _clock;
    private readonly TimeSkipper _skipper;
    private readonly Timeline _timeline;
    private IHost? _host;

    internal TestNetwork(IServiceProvider services, TestNetworkOptions options)
    {
        Services = services;
        _options = options;
        _node = services.GetRequiredService<TestNode>();
        _clock = services.GetRequiredService<TestClock>();
        _skipper = services.GetRequiredService<TimeSkipper>();
        _timeline = services.GetRequiredService<Timeline>();
    }

    /// <summary>The services of the node, such as TaskClient, MessageClient, SharedState and your own.</summary>
    public IServiceProvider Services { get; }

    /// <summary>The clock of the network, which is also its service TimeProvider.</summary>
    public TimeProvider Clock => _clock;

    /// <summary>What has happened to all tasks so far.</summary>
    public string Timeline => _timeline.Print();

    internal TaskClient Tasks => Services.GetRequiredService<TaskClient>();

    /// <summary>
    /// Starts a network with the defaults that the tested program names, in appsettings.json or in its call of AddAgentNet.
    /// With any defaults, a changed call holds its task, and tasks sleep while they wait for a user.
    /// </summary>
    /// <param name="configure">Adds agents and services, as in AddAgentNet.</param>
    /// <example><code>
    /// await using var network = await TestNetwork.StartAsync(net =>
    ///     net.AddAgent("greeter", "greet", (string name) => $"Hello, {name}!"));
    ///
    /// var task = await network.SubmitAsync&lt;string>("greet", "Ada");
    /// Assert.Equal("Hello, Ada!", await task.ResultAsync());
    /// </code></example>
    public static async Task<TestNetwork> StartAsync(Action<AgentNetBuilder> configure, TestNetworkOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(configure);
        using var scope = CurrentPerson.Suppress();
        var system = SharedSystem.StartAsync();
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["AgentNet:Service"] = "test",
            ["AgentNet:Tasks:ChangedCalls"] = "hold",
            ["AgentNet:Tasks:SleepOnQuestions"] = "true",
        });
        builder.Configuration.AddInMemoryCollection(options?.Settings);
        if (builder.Configuration[DefaultSettings.Key] is null) builder.Configuration[DefaultSettings.Key] = ProgramDefaults.OfTestedProgram;
        builder.AddAgentNet(configure);
        await system;
        builder.Services.AddTestNetwork(options).AddSingleton<IHostLifetime>(new NoLifetime());

        var host = builder.Build();
        try
        {
            await host.StartAsync();
            var network = host.Services.GetRequiredService<TestNetwork>();
            network._host = host;
            return network;
        }
        catch
        {
            await ((IAsyncDisposable)host).DisposeAsync();
            throw;
        }
    }

    /// <summary>Submits a task, and lets it run until it has ended or waits.</summary>
    /// <param name="configure">Sets other fields of the task, such as its agent or its timeout.</param>
    /// <exception cref="AgentNetException">No agent offers the capability, or the input does not fit.</exception>
    public async Task<TestTask<TResult>> SubmitAsync<TResult>(string capability, object? input = null, Action<TaskRequest>? configure = null)
    {
        var request = new TaskRequest { Capability = capability, Input = Payload.FromObject(input) };
        configure?.Invoke(request);
        await Tasks.AskForAsync(request, typeof(TResult), CancellationToken.None);
        var submitted = await Tasks.SubmitAsync(request);
        await SettleAsync();
        return GetTask<TResult>(submitted.Id);
    }

    /// <summary>Returns a task that was submitted in another way, for example over HTTP.</summary>
    public TestTask<TResult> GetTask<TResult>(string taskId) => new(this, Tenant.Current.Enter(taskId));

    /// <summary>Sends a signal, and lets the task that waits for it go on. If no task does, the signal is kept.</summary>
    public async Task SignalAsync(string name, string key, object? content = null)
    {
        using var scope = CurrentPerson.Suppress();
        _timeline.AddSignal(name, key);
        await Services.GetRequiredService<SignalClient>().SendAsync(name, key, content);
        await SettleAsync();
    }

    /// <summary>Answers the oldest question to a user, and returns that question. If none is open, the time skips until an agent asks one.</summary>
    /// <remarks>Inside <see cref="CurrentPerson.Use(string, string[])"/>, this answers only questions that are addressed to that user.</remarks>
    /// <exception cref="TestNetworkException">No agent will ask a question.</exception>
    public async Task<OpenQuestion> AnswerAsync(string answer, string? by = null)
    {
        var inbox = Services.GetRequiredService<InboxClient>();
        if (!await RunUntilAsync(async () => (await inbox.GetAsync()).Count > 0)) throw Fail("No agent asks a question, and nothing but schedules is due.");

        var question = (await inbox.GetAsync())[0];
        await inbox.AnswerAsync(question.Id, answer, by);
        await SettleAsync();
        return question;
    }

    /// <summary>Answers the oldest question with a value, such as the record that <c>AskPersonAsync&lt;T&gt;</c> asks for.</summary>
    /// <exception cref="AgentNetException">The value does not fit the question, which stays open.</exception>
    /// <exception cref="TestNetworkException">No agent will ask a question.</exception>
    public Task<OpenQuestion> AnswerAsync<T>(T value, string? by = null) =>
        AnswerAsync(AnswerForm.TextOf(JsonSerializer.SerializeToElement(value, AgentJson.Options)), by);

    /// <summary>Lets time pass. Delays, timeouts, retries and schedules happen in their order, each at its time.</summary>
    /// <param name="time">With zero, this only waits until everything waits.</param>
    public Task AdvanceAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        return RunUntilAsync(() => Task.FromResult(false), _clock.GetUtcNow() + time);
    }

    /// <summary>Stops the network. One that belongs to a web application stops with that application instead.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _host, null) is not { } host) return;
        await host.StopAsync();
        await ((IAsyncDisposable)host).DisposeAsync();
    }

    internal void Stop()
    {
        var timeline = Timeline;
        _skipper.Dispose();
        _node.Stop();
        if (timeline != "") _options.Output?.Invoke(timeline);
    }

    /// <summary>Waits until everything waits. A fake that uses the network would wait for itself.</summary>
    internal Task SettleAsync() => WaitObserver.Current is Runtime.Work ? Task.CompletedTask : RunUntilAsync(() => Task.FromResult(true));

    /// <inheritdoc cref="TimeSkipper.RunUntilAsync"/>
    internal async Task<bool> RunUntilAsync(Func<Task<bool>> isDone, DateTimeOffset? limit = null)
    {
        if (WaitObserver.Current is Runtime.Work) throw new InvalidOperationException("Only the test can skip time. An agent or a fake would wait for itself.");

        // The timers of the network run on this thread, and must not act as the person of the test.
        var caller = Tenant.Current;
        using var scope = caller.WithoutPerson();
        using var timeout = new CancellationTokenSource(_options.Timeout);
        try
        {
            return await _skipper.RunUntilAsync(IsDoneAsync, limit, timeout.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            var advice = _node.DescribeBusy() is { Length: > 0 } busy
                ? $"Still busy: {busy}. Time skips only for the context's own waits, and for Task.Delay(time, clock) with the network's TimeProvider."
                : "There is always something due, such as a schedule or a loop, while the test waits for something else.";
            throw Fail($"The test has waited for {_options.Timeout} of real time. {advice}");
        }

        async Task<bool> IsDoneAsync()
        {
            using (caller.Resume()) return await isDone();
        }
    }

    internal string PrintTimeline(string taskId) => _timeline.Print(taskId);

    internal TestNetworkException Fail(string message, string? taskId = null, Problem? problem = null) =>
        new($"{message}{Environment.NewLine}{Environment.NewLine}{_timeline.Print(taskId)}") { Problem = problem };

    /// <summary>The usual lifetime would take over Ctrl+C from the test runner.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
