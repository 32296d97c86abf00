namespace ClusterTests.Clients;

/// <summary>Clients that use the network during a story: some submit tasks of all kinds, others have conversations.</summary>
internal sealed class Traffic
{
    private const int TurnsOfConversation = 20;
    private const int TurnsAhead = 3;

    /// <summary>In milliseconds. Long enough that the clients leave processor time for nodes that start.</summary>
    private const int MaxPause = 500;

    private readonly CancellationTokenSource _stopping = new();
    private readonly Client _client;
    private readonly string _name;
    private readonly Task _people;
    private int _tasks;

    public Traffic(Client client, string name, int submitters, int speakers, Random seeds)
    {
        (_client, _name) = (client, name);
        _people = Task.WhenAll(
        [
            .. Enumerable.Range(1, submitters).Select(_ => RepeatAsync(SubmitAsync, seeds.Next())),
            .. Enumerable.Range(1, speakers).Select(_ => RepeatAsync(SpeakAsync, seeds.Next())),
        ]);
    }

    /// <summary>The number of tasks that have ended.</summary>
    public int Tasks => _tasks;

    /// <summary>Stops all clients. Returns once every task that they submitted has ended.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await _people;
    }

    private async Task RepeatAsync(Func<Random, string, Task> act, int seed)
    {
        var random = new Random(seed);
        while (!_stopping.IsCancellationRequested)
        {
            await act(random, $"{_name}-{Guid.NewGuid():n}");
            await Task.Delay(random.Next(MaxPause));
        }
    }

    private async Task SubmitAsync(Random random, string id)
    {
        var task = random.Next(40) switch
        {
            0 => TestTask.Echo(id, new string('x', 20_000)),
            < 4 => TestTask.Sleep(id, 500),
            < 8 => TestTask.Fail(id, 1),
            _ => TestTask.Echo(id, id),
        };
        await _client.RunAsync(task);
        Interlocked.Increment(ref _tasks);

        // A client that missed the answer repeats its request, and must get the same task.
        if (random.Next(10) == 0) await _client.SubmitAsync(task);
    }

    /// <summary>Submits each turn before the previous ones are answered. The agent must know them all the same.</summary>
    private async Task SpeakAsync(Random random, string conversation)
    {
        var unanswered = new Queue<string>();
        for (var turn = 1; turn <= TurnsOfConversation && !_stopping.IsCancellationRequested; turn++)
        {
            var task = TestTask.Turn($"{conversation}.{turn}", conversation, turn);
            await _client.SubmitAsync(task);
            unanswered.Enqueue(task.Id);
            if (unanswered.Count > TurnsAhead) await HearAsync();
            if (turn % TurnsAhead == 0) await Task.Delay(random.Next(MaxPause));
        }

        while (unanswered.Count > 0) await HearAsync();

        async Task HearAsync()
        {
            await _client.WaitAsync(unanswered.Dequeue());
            Interlocked.Increment(ref _tasks);
        }
    }
}
