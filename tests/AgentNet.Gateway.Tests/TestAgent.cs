using System.Collections.Concurrent;
using System.Text.Json;

namespace AgentNet.Gateway.Tests;

[Agent("tester", Tags = ["test"], Metadata = ["region=eu"])]
internal sealed class TestAgent
{
    public static readonly TaskCompletionSource<string> Heard = new();

    public static readonly TaskCompletionSource<string> HeardSum = new();

    public static readonly ConcurrentQueue<string> News = [];

    public static readonly TaskCompletionSource MayAnswer = new();

    public static readonly TaskCompletionSource HasLingered = new();

    public static readonly SemaphoreSlim KnownProgress = new(0);

    public static readonly TaskCompletionSource WasStopped = new();

    [Capability("linger")]
    public Task Linger() => HasLingered.Task;

    [Capability("greet", Description = "Greets a person by name.")]
    public string Greet(Person person) => $"Hello, {person.Name}!";

    [Capability("introduce")]
    public Task<string> Introduce(string name, TaskContext context) => context.CallAsync<string>("greet", new Person(name));

    [Capability("count")]
    public async IAsyncEnumerable<int> Count(int end)
    {
        for (var number = 1; number <= end; number++)
        {
            await Task.Yield();
            yield return number;
        }
    }

    [Capability("fail")]
    public void Fail() => throw new PermanentTaskException("broken", "It is broken.");

    /// <summary>Only one agent of the pool does it.</summary>
    [Capability("choose")]
    public string Choose(string agent, TaskContext context) => agent == context.AgentId ? "done" : throw new TaskDeclinedException($"I am {context.AgentId}.");

    [Capability("postpone")]
    public string Postpone(TaskContext context) => context.Attempt > 1 ? "done" : throw new TaskPostponedException(TimeSpan.Zero, "The service is busy.");

    [Capability("sign")]
    public Task Sign(TaskContext context) => context.State.SetAsync("signature", "here");

    /// <summary>Waits for each payment, and returns their amounts.</summary>
    [Capability("ship")]
    public async Task<string> Ship(Order order, TaskContext context)
    {
        var amounts = new List<string>();
        while (amounts.Count < order.Payments)
            amounts.Add(await context.WaitForAsync<Payment>("payment", order.Id, order.AtMost) is { } payment ? $"{payment.Amount}" : "nothing");
        return string.Join(" and ", amounts);
    }

    [Capability("draw", Needs = "gpu=1")]
    public string Draw() => "done";

    [Capability("wait")]
    public Task Wait(CancellationToken cancellationToken) => Task.Delay(Timeout.Infinite, cancellationToken);

    [Capability("watch")]
    public async Task Watch(CancellationToken cancellationToken)
    {
        try
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }
        finally
        {
            WasStopped.SetResult();
        }
    }

    [Capability("ask")]
    public Task<bool> Ask(TaskContext context) => context.ApproveAsync("May I?");

    [Capability("ask-twice")]
    public Task<bool[]> AskTwice(TaskContext context) => Task.WhenAll(context.ApproveAsync("May I?"), context.ApproveAsync("Really?"));

    [Capability("climb")]
    public async Task Climb(TaskContext context)
    {
        context.Progress(0.5, "half way");
        await KnownProgress.WaitAsync();
        context.Progress(0.5, "still half way");
        await KnownProgress.WaitAsync();
    }

    [Capability("divide")]
    public void DivideByZero(TaskContext context) => context.Progress(0 / 0.0);

    [MessageHandler("add")]
    public int Add(int[] numbers) => numbers.Sum();

    [MessageHandler("add_reply")]
    public void HearSum(int sum, MessageContext context) => HeardSum.TrySetResult($"{sum} from {context.Sender} about {context.CorrelationId}");

    [MessageHandler("add_failed")]
    public void HearFailure(JsonElement problem, MessageContext context) => News.Enqueue($"{context.CorrelationId} {problem.GetProperty("code")}");

    [MessageHandler("describe")]
    public string Describe(MessageContext context) =>
        $"{context.Kind} {context.Priority} {context.CorrelationId} {context.Sender} {DateTimeOffset.UtcNow - context.SentAt < TimeSpan.FromMinutes(1)}";

    [MessageHandler("hesitate")]
    public async Task<string> Hesitate()
    {
        await MayAnswer.Task;
        return "at last";
    }

    [MessageHandler(StandardMessages.Status)]
    public string GetMood() => "cheerful";

    [MessageHandler(StandardMessages.AgentsJoined)]
    public void Welcome(string[] agents) => News.Enqueue($"{string.Join(' ', agents)} joined");

    [MessageHandler(StandardMessages.AgentsLeft)]
    public void Miss(string[] agents) => News.Enqueue($"{string.Join(' ', agents)} left");

    [MessageHandler("throw")]
    public void Throw() => throw new InvalidOperationException("No.");

    [MessageHandler("news")]
    public void Hear(string news, MessageContext context) => Heard.TrySetResult($"{news} from {context.Sender}");
}

internal sealed record Person(string Name);

internal sealed record Order(string Id, int Payments = 1, TimeSpan? AtMost = null);

internal sealed record Payment(int Amount);
