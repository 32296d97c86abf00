using AgentNet;
using AgentNet.Agents;

namespace ClusterTests.Nodes;

/// <summary>A trip whose bookings have undos. Its effects are lines in files, as those of the <see cref="Shop"/> are.</summary>
internal static class Sagas
{
    public static readonly string[] Bookings = ["flight", "hotel", "car", "ticket"];

    private static readonly Lock Writing = new();

    public static AgentNetBuilder Add(AgentNetBuilder net)
    {
        var folder = net.Configuration["Runs"]!;
        return net
            .AddAgent("trip", "trip", async (string fate, TaskContext task) =>
            {
                var trip = task.TaskId;
                await task.Steps.OnceAsync("flight", () => WriteAsync("flight", trip), undo: CancelAsync);
                await task.CallAsync<string>("book-hotel", trip, undo: booking => task.CallAsync<string>("cancel-booking", booking));
                await task.CallAsync<string>("rent-car", trip, undo: CancelAsync);
                await task.WaitForAsync("paid", trip);
                await task.Steps.OnceAsync("ticket", () => WriteAsync("ticket", trip), undo: CancelAsync);
                if (fate == "hangs") await Task.Delay(Timeout.InfiniteTimeSpan, task.CancellationToken);
                return fate == "fails" ? throw new PermanentTaskException("sold-out", "The trip is sold out.") : "booked";
            })
            .AddAgent("book-hotel", "book-hotel", (string trip) => WriteAsync("hotel", trip))
            .AddAgent("cancel-booking", "cancel-booking", (string booking) => CancelAsync(booking))

            // A saga of its own: it undoes its booking until it has completed, and its parent afterwards.
            .AddAgent("rent-car", "rent-car", async (string trip, TaskContext task) =>
            {
                var booking = await task.Steps.OnceAsync("car", () => WriteAsync("car", trip), undo: CancelAsync);
                await task.DelayAsync(TimeSpan.FromSeconds(trip.EndsWith('0') ? 11 : 1));
                return booking;
            });

        Task CancelAsync(string booking) => WriteAsync($"-{booking.Split(' ')[0]}", booking.Split(' ')[1]);

        // The effect lies in the middle, so that kills and cancels come before and after it.
        async Task<string> WriteAsync(string effect, string trip)
        {
            await Task.Delay(Random.Shared.Next(200));
            lock (Writing) File.AppendAllText(Path.Combine(folder, $"{Environment.ProcessId}.effects"), $"{effect} {trip} {DateTime.UtcNow.Ticks}\n");
            await Task.Delay(Random.Shared.Next(200));
            return $"{effect} {trip}";
        }
    }

    /// <summary>Returns the effects on each trip in their order.</summary>
    public static ILookup<string, string> ReadEffects(string folder) =>
        Shop.ReadEffects(folder).SelectMany(trip => trip.OrderBy(one => one.TaskId, StringComparer.Ordinal), (trip, one) => (trip.Key, one.Effect))
            .ToLookup(one => one.Key, one => one.Effect);
}
