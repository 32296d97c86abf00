using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;

namespace AgentNet.Gateway.Tests.Events;

[Collection(nameof(GatewayNode))]
[Trait("Suite", "Smoke")]
public sealed class EventTests(GatewayNode node)
{
    [Fact]
    public async Task A_stream_goes_on_after_the_last_event_that_was_seen()
    {
        await node.PostAsync("/v1/tasks?wait=true", new { id = "counted", capability = "count", input = 3 });

        var all = await ReadAsync("/v1/events?task=counted&after=0");
        all.Select(item => item.EventType).ShouldBe(["task-added", "task-assigned", "task-started", "task-partial", "task-partial", "task-partial", "task-completed"]);
        all.Where(item => item.EventType == "task-partial").Select(item => JsonNode.Parse(item.Data)!["content"]!.ToString()).ShouldBe(["1", "2", "3"]);

        var rest = await ReadAsync($"/v1/events?task=counted&after={all[3].EventId}");
        rest.ShouldBe(all[4..]);
    }

    /// <summary>Up to the end of the task.</summary>
    private async Task<List<SseItem<string>>> ReadAsync(string path)
    {
        var items = new List<SseItem<string>>();
        await using var stream = await node.Http.GetStreamAsync(path);
        await foreach (var item in SseParser.Create(stream).EnumerateAsync())
        {
            items.Add(item);
            if (item.EventType == "task-completed") break;
        }

        return items;
    }
}
