using System.Diagnostics;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>Senders number their durable messages, and each node is killed once. A message may be handled twice, but never after a later one.</summary>
internal static class MessagesStory
{
    private const int Senders = 20;
    private const int MessagesPerSender = 500;

    private static readonly TimeSpan HandlingTimeout = TimeSpan.FromMinutes(3);

    public static async Task RunAsync(Stage stage)
    {
        stage.Cluster.KillAll(["--Agents", $"{NodeProgram.UsualAgents},ledger"]);
        try
        {
            await stage.Cluster.StartAsync();
            await stage.Cluster.AgreeOnAgentsAsync();
            await SendAndKillAsync(stage);
        }
        finally
        {
            stage.Cluster.KillAll(nextProgram: []);
        }
    }

    private static async Task SendAndKillAsync(Stage stage)
    {
        var cluster = stage.Cluster;
        var senders = Enumerable.Range(0, Senders).Select(_ => stage.NextId()).ToList();
        var coordinator = await cluster.FindCoordinatorAsync();
        var victims = cluster.Nodes.OrderBy(node => node != coordinator).ToList();
        var time = Stopwatch.StartNew();

        // One round for each node, so that all of them die while messages are sent and handled.
        var rounds = Enumerable.Range(0, MessagesPerSender).Chunk((MessagesPerSender / victims.Count) + 1);
        foreach (var (victim, numbers) in victims.Zip(rounds))
        {
            var sending = Task.WhenAll(senders.Select((sender, index) => SendAsync(stage, sender, ReceiverOf(index), numbers)));
            await TestCluster.UntilAsync("the round has begun", HandlingTimeout, () => Task.FromResult(senders.Any(one => Read(one).Contains(numbers[20]))));
            victim.Kill();
            stage.Tell($"{victim.Name} killed after {senders.Sum(sender => Read(sender).Count)} messages");
            await Task.WhenAll(sending, cluster.StartAsync());
        }

        await TestCluster.UntilAsync("all are handled", HandlingTimeout, () => Task.FromResult(senders.All(one => Read(one).Contains(MessagesPerSender - 1))));
        foreach (var sender in senders)
        {
            var handled = Read(sender);
            stage.Expect(handled.Distinct().Count() == MessagesPerSender, $"only {handled.Distinct().Count()} messages of {sender} were handled");
            stage.Expect(handled.SequenceEqual(handled.Order()), $"the messages of {sender} were handled out of order");
        }

        var repeated = senders.Sum(sender => Read(sender).Count) - (Senders * MessagesPerSender);
        stage.Tell($"{Senders * MessagesPerSender} messages in {time.Elapsed.TotalSeconds:0} s, {repeated} handled again");

        List<int> Read(string sender) =>
            Ledger.FileOf(cluster.RunsFolder, sender) is var file && File.Exists(file) ? [.. File.ReadLines(file).Select(int.Parse)] : [];
    }

    private static string ReceiverOf(int sender) => (sender % 4) switch
    {
        0 => "ledger",
        1 => $"ledger@account-{sender}",
        _ => $"ledger-{(sender % 6) + 1}",
    };

    private static async Task SendAsync(Stage stage, string sender, string agent, int[] numbers)
    {
        foreach (var number in numbers)
            await stage.Client.PostAsync("/v1/messages", new { id = $"{sender}.{number}", durable = true, sender, agent, type = "book", content = number });
    }
}
