using System.Text.Json;
using ClusterTests.Nodes;
using Npgsql;

namespace ClusterTests.Stories;

/// <summary>
/// Both sides of a partition write the same keys, and the partition heals before one side removes the other. A node writes while the database is
/// unavailable, and dies before it is back. No write is lost, even if all nodes are killed afterwards.
/// </summary>
internal static class StateStory
{
    public static async Task RunAsync(Stage stage)
    {
        var (cluster, nodes) = (stage.Cluster, stage.Cluster.Nodes);
        cluster.Network.CutOff(nodes[0].Host);
        await WriteAsync(nodes[0], HttpMethod.Put, "color?consistency=local", "red");
        await WriteAsync(nodes[1], HttpMethod.Put, "color?consistency=local", "green");
        var counted = await CountAsync(nodes, "consistency=local&durable=true", TimeSpan.FromSeconds(3));
        cluster.Network.Heal();
        stage.Tell($"{counted} times counted on both sides");

        stage.Time("the same everywhere after", await ExpectAsync(nodes, "color", versions: 2), promisedSeconds: 10);
        await ExpectAsync(nodes, "counter", value: counted);
        await WriteAsync(nodes[2], HttpMethod.Put, "color", "blue");
        await ExpectAsync(nodes, "color", versions: 1);

        // A write that a majority has confirmed survives the node that made it.
        counted += await CountAsync([nodes[0]], "durable=true", TimeSpan.FromSeconds(1));
        nodes[0].Kill();
        await ExpectAsync(nodes.Skip(1), "counter", value: counted);

        stage.Postgres!.Kill();
        using (var answer = await nodes[1].Http.PutAsJsonAsync("/v1/state/secret?durable=true", 7))
            stage.Expect((await answer.Content.ReadAsStringAsync()).Contains("state-unconfirmed"), $"a write without the database was answered with {(int)answer.StatusCode}");
        nodes[1].Kill();
        await stage.Postgres.StartAsync();
        await ExpectStoredAsync(cluster.Store.Database!, "secret");

        foreach (var node in nodes) node.Kill();
        await cluster.StartAsync();
        await ExpectAsync(nodes, "counter", value: counted);
        await ExpectAsync(nodes, "secret", value: 7);
        stage.Tell($"{counted} after all were killed");
    }

    private static async Task ExpectStoredAsync(string database, string key)
    {
        await using var source = NpgsqlDataSource.Create(database + ";Pooling=false");
        await using var command = source.CreateCommand($"SELECT COUNT(*) FROM agentnet.state WHERE id LIKE '%{key}%'");
        await TestCluster.UntilAsync("another node has stored what its writer could not", TimeSpan.FromSeconds(30), async () => await command.ExecuteScalarAsync() is > 0L);
    }

    /// <summary>Increments a counter for a while. Returns how many increments were confirmed.</summary>
    private static async Task<int> CountAsync(IEnumerable<NodeProcess> nodes, string query, TimeSpan time)
    {
        var until = DateTime.UtcNow + time;
        var counts = await Task.WhenAll(nodes.Select(async node =>
        {
            var count = 0;
            for (; DateTime.UtcNow < until; count++) await WriteAsync(node, HttpMethod.Post, $"counter/increment?{query}", new { by = 1 });
            return count;
        }));
        return counts.Sum();
    }

    private static async Task WriteAsync(NodeProcess node, HttpMethod method, string path, object body)
    {
        using var request = new HttpRequestMessage(method, $"/v1/state/{path}") { Content = JsonContent.Create(body) };
        using var answer = await node.Http.SendAsync(request);
        if (!answer.IsSuccessStatusCode) throw new StoryFailedException($"{node.Name} answered {(int)answer.StatusCode}: {await answer.Content.ReadAsStringAsync()}");
    }

    /// <summary>Waits until all nodes return exactly the same values, with the same vector clocks.</summary>
    private static Task<TimeSpan> ExpectAsync(IEnumerable<NodeProcess> nodes, string key, int versions = 0, int value = 0) =>
        TestCluster.UntilAsync($"'{key}' has {(versions > 0 ? $"{versions} versions" : value)} everywhere", TimeSpan.FromSeconds(30), async () =>
        {
            var answers = await Task.WhenAll(nodes.Select(node => node.Http.GetStringAsync($"/v1/state/{key}?consistency=local")));
            var state = JsonElement.Parse(answers[0]);
            return answers.Distinct().Count() == 1
                && (versions > 0 ? state.GetProperty("versions").GetArrayLength() == versions : state.GetProperty("value").GetInt32() == value);
        });
}
