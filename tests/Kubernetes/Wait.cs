using System.Diagnostics;

namespace KubernetesTests;

internal static class Wait
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    public static readonly TimeSpan DefaultLimit = TimeSpan.FromMinutes(5);

    /// <summary>Waits until a condition holds. Otherwise it fails with a description of what it saw last.</summary>
    public static async Task UntilAsync(Func<Task<bool>> holds, Func<string> otherwise, TimeSpan? limit = null)
    {
        for (var clock = Stopwatch.StartNew(); !await holds(); await Task.Delay(PollInterval))
        {
            if (clock.Elapsed > (limit ?? DefaultLimit)) throw new CheckFailedException($"after {clock.Elapsed.TotalSeconds:0} s, {otherwise()}");
        }
    }

    public static Task UntilAsync(Func<bool> holds, Func<string> otherwise, TimeSpan? limit = null) => UntilAsync(() => Task.FromResult(holds()), otherwise, limit);
}
