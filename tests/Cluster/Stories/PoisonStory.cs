using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// The tool of one message ends its process, beside 20 open answers on three nodes. A supervisor replaces each node that ends. One of the first three
/// must serve throughout, the other answers must continue, and the message must fail with a code.
/// </summary>
internal static class PoisonStory
{
    private const int Bystanders = 20;
    private const int AnswerSeconds = 30;

    public static async Task RunAsync(Stage stage)
    {
        using var ward = await stage.OpenWardAsync(nodes: 3);
        var first = ward.Serving;
        var chats = Enumerable.Range(0, Bystanders).Select(_ => new Chatter(ward, AnswerSeconds * Clinic.WordsPerSecond)).ToList();
        await TestCluster.UntilAsync("all answers have begun", TimeSpan.FromSeconds(60), () => Task.FromResult(chats.TrueForAll(chat => chat.HasBegun)));

        var poison = new Chatter(ward, Clinic.Poison);
        var ended = Task.WhenAll(chats.Append(poison).Select(chat => chat.Ended));
        var crashes = await SuperviseAsync(ward, ended);

        stage.Tell($"{crashes} crashes");
        stage.Expect(first.Any(node => node.IsRunning), "the message has ended all three nodes");
        stage.Expect(poison.Error == "max-crashes-exceeded", $"the message has ended with '{poison.Error}'");
        stage.Expect(chats.TrueForAll(chat => chat.IsWhole), $"{chats.Count(chat => !chat.IsWhole)} other answers are not whole");
        var pause = chats.Max(chat => chat.LongestPause);
        stage.Time("longest pause of another answer", pause, promisedSeconds: 30);
        Figures.Print("crashes until the message failed", $"{crashes}");
        Figures.Print("longest pause of another answer", pause);
    }

    /// <summary>Returns the number of nodes that it has replaced.</summary>
    private static async Task<int> SuperviseAsync(Ward ward, Task until)
    {
        var (nodes, crashes) = (ward.Serving.ToList(), 0);
        while (await Task.WhenAny(until, Task.Delay(200)) != until)
        {
            var dead = nodes.RemoveAll(node => !node.IsRunning);
            nodes.AddRange(Enumerable.Range(0, dead).Select(_ => ward.Start()));
            crashes += dead;
            foreach (var node in nodes.Where(node => !node.IsReady))
                await ((Task)node.CheckReadyAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ward.Serving = [.. nodes.Where(node => node.IsReady)];
        }

        return crashes;
    }
}
