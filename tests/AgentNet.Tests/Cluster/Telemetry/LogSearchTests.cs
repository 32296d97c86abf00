using System.Diagnostics;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Telemetry;
using AgentNet.Tenants;
using Akka.Actor;
using Microsoft.Extensions.Logging;

namespace AgentNet.Tests.Telemetry;

public sealed class LogSearchTests
{
    private static readonly LogLine[] Lines =
    [
        new() { Number = 1, At = 10, Level = "Information", Source = "Shop.Kitchen", Text = "Soup", TaskId = "a", TraceId = "1" },
        new() { Number = 2, At = 20, Level = "Warning", Source = "Shop.Till", Text = "No soup", TaskId = "a.call", TraceId = "1" },
        new() { Number = 3, At = 30, Level = "Error", Source = "Shop.Till", Text = "Fire", TaskId = "ab", TraceId = "2" },
    ];

    [Fact]
    public void Each_condition_selects_its_lines()
    {
        Find(new() { Text = "SOUP" }).ShouldBe([1, 2]);
        Find(new() { Text = "kitchen" }).ShouldBe([1]);
        Find(new() { MinLevel = (int)LogLevel.Warning }).ShouldBe([2, 3]);
        Find(new() { TraceId = "2" }).ShouldBe([3]);
        Find(new() { TaskId = "a" }).ShouldBe([1, 2]);
        Find(new() { Since = 20, Until = 30 }).ShouldBe([2]);

        static int[] Find(GetLogLines wanted) => [.. new GetLogLines(wanted) { MaxMatches = 10 }.Search(Lines).Lines.Select(line => (int)line.Number)];
    }

    [Fact]
    public void A_search_says_if_it_reaches_beyond_the_kept_lines()
    {
        var wanted = new GetLogLines { MaxMatches = 10, Text = "soup" };

        wanted.Search(Lines).CompleteSince.ShouldBe(0);
        wanted.Search(Lines[1..]).CompleteSince.ShouldBe(20);
        new GetLogLines(wanted) { Since = 25 }.Search(Lines[1..]).CompleteSince.ShouldBe(0);
    }

    [Fact]
    public void The_lines_of_an_earlier_release_are_filtered_or_reported_as_missing()
    {
        var unfiltered = new LogLinesFound { Lines = { Lines } };

        new GetLogLines { MaxMatches = 1, Text = "soup" }.Complete(unfiltered, "old").Lines.ShouldHaveSingleItem().Number.ShouldBe(2);
        new GetLogLines { MaxMatches = 1, TaskId = "a" }.Complete(unfiltered, "old").ShouldBe(new LogLinesFound { OutdatedNodes = { "old" } });
    }

    [Fact]
    public async Task A_task_is_found_by_its_id_and_trace_from_any_node_and_a_silent_node_is_named()
    {
        ILogger? logger = null;
        await using var cluster = await LocalCluster.StartAsync(2, net => net.AddAgent("cook", "cook", () =>
        {
            logger!.LogWarning("The pantry is empty.");
            return true;
        }));
        logger = cluster.Get<ILogger<LogSearchTests>>(1);
        using var request = new Activity("request").Start();
        await cluster.Get<TaskClient>().CallAsync<bool>("cook", null, new TaskCallOptions { Id = "dinner" });

        (await SearchAsync(new() { TaskId = TenantId.Add(Tenant.Current.Name, "dinner") })).Lines.ShouldHaveSingleItem().Node.ShouldBe("n2");
        (await SearchAsync(new() { TraceId = request.TraceId.ToHexString() })).Lines.ShouldHaveSingleItem().Text.ShouldBe("The pantry is empty.");

        var reader = await cluster.Get<ActorSystem>(1).ActorSelection($"/user/{LogReader.Name}").ResolveOne(TimeSpan.FromSeconds(30));
        await reader.GracefulStop(TimeSpan.FromSeconds(30));
        (await SearchAsync(new())).SilentNodes.ShouldContain("n2");

        Task<LogLinesFound> SearchAsync(GetLogLines wanted) =>
            cluster.Get<LogClient>().SearchAsync(null, new GetLogLines(wanted) { MaxMatches = 10, Text = "pantry" }, CancellationToken.None);
    }
}
