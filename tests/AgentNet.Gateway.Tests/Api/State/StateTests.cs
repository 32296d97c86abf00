using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using AgentNet.Messages;
using AgentNet.Replication;
using AgentNet.State;
using AgentNet.Storage;
using AgentNet.Tenants;
using Akka.Actor;
using Akka.DistributedData;
using Google.Protobuf;
using LinqToDB.Data;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.State;

[Collection(nameof(GatewayNode))]
public sealed class StateTests(GatewayNode node)
{
    private readonly SharedState _state = node.Services.GetRequiredService<SharedState>();

    [Fact]
    public async Task A_value_is_written_read_and_deleted()
    {
        await PutAsync("/v1/state/user:1", new { name = "Ada" });

        var read = await node.GetAsync("/v1/state/user:1");
        read["value"]!["name"]!.ToString().ShouldBe("Ada");
        read["versions"]![0]!["clock"]!.AsObject().Count.ShouldBe(1);
        (await node.GetAsync("/v1/state?prefix=user:"))["keys"]!.AsArray().Count.ShouldBe(1);

        (await node.Http.DeleteAsync("/v1/state/user:1")).EnsureSuccessStatusCode();
        (await node.RefusalOfAsync(new(HttpMethod.Get, "/v1/state/user:1"))).ShouldBe("404 unknown-key");
        (await node.RefusalOfAsync(new(HttpMethod.Get, "/v1/state/user@1/events"))).ShouldBe("422 invalid-id");
        (await node.Http.DeleteAsync("/v1/state/never-written")).EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task Of_several_who_write_on_a_condition_one_succeeds()
    {
        var versions = await Task.WhenAll(Enumerable.Range(0, 20).Select(number => _state.TrySetAsync("leader", $"n{number}", ifVersion: 0)));
        var first = versions.Where(version => version is not null).ShouldHaveSingleItem()!.Value;
        (await _state.GetAsync<string>("leader")).ShouldBe($"n{Array.IndexOf(versions, first)}");

        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Put, "/v1/state/leader?if=0") { Content = JsonContent.Create("n1") })).ShouldBe("409 state-changed");
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Delete, $"/v1/state/leader?if={first + 1}"))).ShouldBe("409 state-changed");
        var second = (await PutAsync($"/v1/state/leader?if={first}&consistency=quorum", "next"))["version"]!.GetValue<long>();
        second.ShouldBeGreaterThan(first);
        (await _state.TryDeleteAsync("leader", second)).ShouldBeTrue();
        (await _state.TrySetAsync("leader", "again", ifVersion: 0)).ShouldNotBeNull();
    }

    [Fact]
    public async Task A_value_that_only_the_database_has_counts()
    {
        // Its writer has died before the nodes heard of it.
        var store = node.Services.GetRequiredService<StateStore>();
        var lost = StateBucket.Empty.With(TestProfile.Stored("lock"), StateKind.Value, "", ByteString.CopyFromUtf8("1"), "n9", DateTimeOffset.UtcNow, isDurable: true);
        await store.SaveAsync(lost.Entries.Values);

        (await _state.FindAsync("lock")).ShouldBeNull();
        (await node.GetAsync("/v1/state/lock?consistency=stored"))["value"]!.GetValue<int>().ShouldBe(1);
        (await _state.TrySetAsync("lock", 2, ifVersion: 0)).ShouldBeNull();

        var entry = (await _state.FindAsync("lock"))!;
        entry.Get<int>().ShouldBe(1);
        (await _state.TrySetAsync("lock", 2, entry.Version)).ShouldNotBeNull();
    }

    [Fact]
    public async Task Agents_sign_what_they_write()
    {
        await node.PostAsync("/v1/tasks?wait=true", new { capability = "sign", agent = "tester-1" });

        (await node.GetAsync("/v1/state/signature"))["versions"]![0]!["writer"]!.ToString().ShouldBe("tester-1");
    }

    [Fact]
    public async Task Agents_cannot_change_the_keys_of_the_network()
    {
        using var network = Tenant.UseAll();
        var state = _state.ForAgent("tester-1");

        (await Should.ThrowAsync<PermanentTaskException>(() => state.SetFieldAsync("blocked-clients", "shop", 1))).Code.ShouldBe("key-reserved");
        (await Should.ThrowAsync<PermanentTaskException>(() => state.As("other").DeleteAsync("connections"))).Code.ShouldBe("key-reserved");
        (await Should.ThrowAsync<PermanentTaskException>(() => state.TrySetAsync("worker-status", 1, ifVersion: 0))).Code.ShouldBe("key-reserved");
    }

    [Fact]
    public async Task Counters_sets_and_maps_are_written_in_parts()
    {
        await node.PostAsync("/v1/state/visits/increment", new { by = 2 });
        (await node.PostAsync("/v1/state/visits/increment", new { }))["value"]!.GetValue<int>().ShouldBe(3);

        foreach (var fruit in new[] { "apple", "pear", "apple" }) await node.PostAsync("/v1/state/fruits/add", fruit);
        (await node.PostAsync("/v1/state/fruits/remove", "pear"))["value"]!.ToJsonString().ShouldBe("""["apple"]""");

        await PutAsync("/v1/state/ages/fields/Ada%20L.%2FByron", 36);
        (await PutAsync("/v1/state/ages/fields/Alan", 41))["value"]!.ToJsonString().ShouldBe("""{"Ada L./Byron":36,"Alan":41}""");
    }

    [Fact]
    public async Task Programs_share_objects()
    {
        await _state.SetAsync("settings", new Settings("dark", 3));
        (await _state.GetAsync<Settings>("settings", StateConsistency.All)).ShouldBe(new Settings("dark", 3));
        (await _state.GetAsync<Settings>("nothing")).ShouldBeNull();

        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => _state.IncrementAsync("total")));
        (await _state.FindAsync("total"))!.Count.ShouldBe(100);
    }

    [Fact]
    [NotUnder(Profile.Managed, "It changes a table of its node.")]
    public async Task What_the_database_could_not_take_has_counted_and_is_stored_later()
    {
        var store = node.Services.GetRequiredService<StateStore>();
        using var database = node.Services.GetRequiredService<Database>().Open();
        database.Execute("ALTER TABLE state RENAME TO away");
        (await Should.ThrowAsync<AgentNetException>(() => _state.IncrementAsync("sales", durable: true))).Code.ShouldBe("state-unconfirmed");
        (await _state.FindAsync("sales"))!.Count.ShouldBe(1);

        database.Execute("ALTER TABLE away RENAME TO state");

        await Wait.UntilAsync(() => store.Load(DateTimeOffset.UtcNow), fields => fields.Any(field => field.Key == TestProfile.Stored("sales")));
    }

    [Fact]
    public async Task What_another_node_could_not_store_is_stored_by_this_one()
    {
        // As gossip brings it from a node that has died while the database was away.
        var secret = ByteString.CopyFromUtf8("\"swordfish\"");
        DistributedData.Get(node.Services.GetRequiredService<ActorSystem>()).Replicator.Tell(Dsl.Update(
            BucketKey<StateBucket>.For("secret"),
            StateBucket.Empty,
            WriteLocal.Instance,
            bucket => bucket.With("secret", StateKind.Value, "", secret, "another-node", DateTimeOffset.UtcNow, isDurable: true)));

        var store = node.Services.GetRequiredService<StateStore>();
        await Wait.UntilAsync(() => store.Load(DateTimeOffset.UtcNow), fields => fields.Any(field => field.Key == "secret"));
    }

    [Fact]
    public async Task Whoever_watches_a_key_sees_its_changes()
    {
        await using var stream = await node.Http.GetStreamAsync("/v1/state/watched/events");
        var seen = new List<string>();
        await foreach (var item in SseParser.Create(stream).EnumerateAsync())
        {
            seen.Add($"{item.EventType} {JsonNode.Parse(item.Data)!["value"]}");
            if (seen.Count == 3) break;
            await _state.SetAsync("watched", seen.Count);
        }

        seen.ShouldBe(["missing ", "changed 1", "changed 2"]);
    }

    [Theory]
    [InlineData("PUT", "/v1/state/taken", "409 wrong-kind")]
    [InlineData("PUT", "/v1/state/a%20b", "422 invalid-id")]
    [InlineData("PUT", "/v1/state/a?consistency=some", "400 invalid-query")]
    [InlineData("PUT", "/v1/state/a?durable=perhaps", "400 invalid-query")]
    public async Task A_wrong_request_is_refused(string method, string path, string refusal)
    {
        await _state.IncrementAsync("taken");
        (await node.RefusalOfAsync(new(new HttpMethod(method), path) { Content = JsonContent.Create("text") })).ShouldBe(refusal);
    }

    [Fact]
    public async Task What_every_node_would_have_to_keep_is_bounded()
    {
        (await Should.ThrowAsync<AgentNetException>(() => _state.SetAsync("large", new string('x', 20_000)))).Code.ShouldBe("payload-too-large");

        var full = await Should.ThrowAsync<AgentNetException>(async () =>
        {
            for (var number = 0; number < 100; number++) await _state.SetFieldAsync("large", $"{number}", new string('x', 10_000));
        });
        full.Code.ShouldBe("state-full");
        await _state.DeleteAsync("large");
    }

    [Fact]
    public async Task Only_what_is_durable_is_there_after_all_nodes_have_stopped()
    {
        using var folder = new TemporaryFolder();
        await using (var first = await GatewayNode.StartAsync(folder.Path, _ => { }))
        {
            var state = first.Services.GetRequiredService<SharedState>();
            await state.SetAsync("kept", "old", durable: true);
            await state.SetAsync("kept", "new");
            await state.SetAsync("deleted", "old", durable: true);
            await state.DeleteAsync("deleted");
            await state.SetAsync("forgotten", "old");
            await first.StopAsync();
        }

        await using (var second = await GatewayNode.StartAsync(folder.Path, _ => { }))
        {
            var state = second.Services.GetRequiredService<SharedState>();
            (await state.GetAsync<string>("kept")).ShouldBe("new");
            (await state.ListAsync()).Select(entry => entry.Key).ShouldBe(["kept"]);
            await second.StopAsync();
        }
    }

    private async Task<JsonNode> PutAsync(string path, object value)
    {
        using var answer = await node.Http.PutAsJsonAsync(path, value);
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
    }

    private sealed record Settings(string Theme, int Size);
}
