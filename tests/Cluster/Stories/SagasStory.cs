using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Trips complete, fail, time out, pass their deadline or are cancelled at a random moment, while each node is killed once. Each must be complete, or
/// wholly undone in reverse order.
/// </summary>
internal static class SagasStory
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private static readonly string[] Fates = ["completes", "fails", "hangs", "expires", "is cancelled", "is cancelled"];
    private static readonly string[] Program = ["--Agents", $"{NodeProgram.UsualAgents},sagas"];

    public static async Task RunAsync(Stage stage)
    {
        var cluster = stage.Cluster;
        cluster.KillAll(Program);
        try
        {
            await cluster.StartAsync();
            var trips = Enumerable.Range(0, stage.IsLarge ? 1000 : 120)
                .Select(_ => new Trip(stage.NextId(), Fates[stage.Random.Next(Fates.Length)], stage.Random.Next(8000), stage.Random.Next(4000))).ToList();
            var coordinator = await cluster.FindCoordinatorAsync();
            var nodes = cluster.Nodes.OrderBy(node => node == coordinator).ToList();
            foreach (var (node, wave) in nodes.Zip(trips.Chunk((trips.Count + nodes.Count - 1) / nodes.Count))) await TravelAndKillAsync(stage, wave, node);
            await JudgeAsync(stage, trips);
        }
        finally
        {
            cluster.KillAll(nextProgram: []);
        }
    }

    private static async Task TravelAsync(Stage stage, Trip trip)
    {
        await Task.Delay(trip.StartMs);
        await stage.Client.PostAsync("/v1/tasks", new
        {
            id = trip.Id,
            capability = "trip",
            input = trip.Fate,
            timeoutMs = trip.Fate == "hangs" ? 1000 + trip.EndMs : (int?)null,
            maxRetries = trip.Fate == "hangs" ? 0 : (int?)null,
            requirements = trip.Fate == "expires" ? new { deadline = DateTimeOffset.UtcNow.AddMilliseconds(1000 + (3 * trip.EndMs)) } : null,
        });

        // Half of the cancels find their trip asleep, and the others race its last steps.
        if (trip.Fate != "expires" && (trip.Fate != "is cancelled" || trip.EndMs % 2 == 0)) await stage.Client.SignalAsync("paid", trip.Id);
        if (trip.Fate != "is cancelled") return;

        await Task.Delay(trip.EndMs);
        await stage.Client.PostAsync($"/v1/tasks/{trip.Id}/cancel", new { });
    }

    private static async Task TravelAndKillAsync(Stage stage, Trip[] trips, NodeProcess node)
    {
        var travelling = Task.WhenAll(trips.Select(trip => TravelAsync(stage, trip)));
        await TestCluster.UntilAsync("trips are being undone", Patience, () =>
        {
            var effects = Sagas.ReadEffects(stage.Cluster.RunsFolder);
            return Task.FromResult(trips.Count(trip => effects[trip.Id].Any(effect => effect.StartsWith('-'))));
        }, undoing => undoing >= trips.Length / 10 || travelling.IsFaulted);
        node.Kill();
        await Task.WhenAll(travelling, stage.Cluster.StartAsync());
    }

    /// <summary>A step or undo whose node is killed runs again at once, which the other side recognizes by the id of the trip.</summary>
    private static async Task JudgeAsync(Stage stage, List<Trip> trips)
    {
        HashSet<string> completed = [];
        foreach (var trip in trips)
            if ((await stage.Client.WaitAsync(trip.Id)).State == "completed") completed.Add(trip.Id);

        var effects = Sagas.ReadEffects(stage.Cluster.RunsFolder);
        var repeated = 0;
        foreach (var trip in trips)
        {
            var all = effects[trip.Id].ToList();
            var once = all.Where((effect, index) => index == 0 || effect != all[index - 1]).ToList();
            var isCompleted = completed.Contains(trip.Id);
            var booked = Sagas.Bookings.Take(once.Count / 2).ToList();
            List<string> expected = isCompleted ? [.. Sagas.Bookings] : [.. booked, .. booked.Select(booking => $"-{booking}").Reverse()];
            stage.Expect(once.SequenceEqual(expected), $"{trip.Id}, which {trip.Fate}, has {(isCompleted ? "" : "not ")}completed with: {string.Join(' ', all)}");
            stage.Expect(trip.Fate == "is cancelled" || isCompleted == (trip.Fate == "completes"), $"{trip.Id} should be one that {trip.Fate}");
            repeated += all.Count - once.Count;
        }

        stage.Tell($"{completed.Count} complete, {trips.Count - completed.Count} undone");
        stage.Tell($"{repeated} steps and undos ran again after a kill");
    }

    /// <param name="StartMs">When it is submitted.</param>
    /// <param name="EndMs">Decides when it is cancelled or times out.</param>
    private sealed record Trip(string Id, string Fate, int StartMs, int EndMs);
}
