using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Cli.Tests.Commands.Versions;

[Trait("Speed", "Slow")]
public sealed class VersionsCommandTests
{
    [Fact]
    public async Task Two_versions_share_the_work_until_the_new_one_fails_and_tasks_stay_with_theirs()
    {
        await using var shop = new ShopVersions();
        await shop.StartAsync("1.0.0");
        await OrderAsync(shop, "old");
        (await ChatAsync(shop, "ada")).ShouldBe("1.0.0 0");
        (await shop.RunAsync("versions share shop 1.1 99")).ShouldContain("is not a version");
        (await shop.RunAsync("versions share shoq 1.1.0 99")).ShouldContain("There is no program 'shoq'");
        (await shop.RunAsync("versions share shop 1.1.0 99")).ShouldContain("shop 1.1.0 gets 99 % of new work once a node runs it.");

        await shop.StartAsync("1.1.0");
        await shop.RunUntilAsync("cluster", "while an older version runs");
        var people = 0;
        await Wait.UntilAsync(() => ChatAsync(shop, $"person-{++people}"), answer => answer == "1.1.0 0");
        (await ChatAsync(shop, "ada")).ShouldBe("1.0.0 1");
        await shop.RunAsync("versions share shop 1.1.0 0");
        (await ChatAsync(shop, $"person-{people}")).ShouldBe("1.1.0 1");

        await shop.RunAsync("versions share shop 1.1.0 50");
        await Wait.UntilAsync(() => BreakAsync(shop), output => output.Contains("shop 1.1.0 is withdrawn: 'greet' failed in"));
        (await ChatAsync(shop, $"person-{people}")).ShouldBe("1.0.0 2");
        (await shop.RunAsync("versions")).ShouldMatch(@"greet +1\.1\.0 +0 +[1-9]");
        (await shop.RunAsync("doctor")).ShouldContain("A withdrawn version is running");
        await shop.RunUntilAsync("logs --limit 1000", "New work goes to 1.0.0.");

        await shop.RunAsync("versions share shop 1.1.0 100");
        await OrderAsync(shop, "new");
        (await shop.RunAsync("cluster")).ShouldContain("shop 1.0.0 is still needed for 1 task");
        (await PayAsync(shop, "old")).ShouldContain("1.0.0 1.0.0");
        (await shop.RunAsync("cluster")).ShouldContain("shop 1.0.0 is no longer needed");

        await shop.StopAsync(^1);
        await shop.RunUntilAsync("doctor", "Tasks need shop 1.1.0");
        await shop.RunAsync("versions retire shop 1.1.0");
        (await PayAsync(shop, "new")).ShouldContain("1.0.0 1.0.0");
    }

    [Fact]
    public async Task New_agents_and_long_conversations_reach_the_new_version_and_shares_survive_a_failover()
    {
        await using var shop = new ShopVersions();
        await shop.StartAsync("1.0.0");
        var text = new string('a', 15_000);
        for (var turn = 0; turn < 80; turn++) await ChatAsync(shop, "ada", text);
        await shop.RunAsync("versions share shop 1.1.0 0");

        await shop.StartAsync("1.1.0", net => net.AddAgent<ShopVersions.Clerk>().AddAgent("singer", "sing", (string song) => $"La {song}"));
        await shop.RunUntilAsync("agents", "singer");
        (await shop.Tasks.CallAsync<string>("sing", "la")).ShouldBe("La la");

        await shop.RunAsync("versions share shop 1.1.0 100");
        (await ChatAsync(shop, "ada")).ShouldBe("1.1.0 80");

        await shop.RunAsync("versions share shop 1.2.0 10");
        await shop.StopAsync(0);
        (await shop.RunUntilAsync("versions", "sharing 10 %")).ShouldMatch(@"chat +1\.0\.0 +80 ");
    }

    [Fact]
    public async Task A_version_whose_answers_get_thumbs_down_is_withdrawn()
    {
        await using var shop = new ShopVersions();
        await shop.StartAsync("1.0.0");
        await shop.RunAsync("versions share shop 1.1.0 50");
        await shop.StartAsync("1.1.0");
        await shop.RunUntilAsync("cluster", "while an older version runs");

        for (var number = 0; number < 120; number++)
        {
            var version = await shop.Tasks.CallAsync<string>("greet", "", new TaskCallOptions { Id = $"greet-{number}" });
            await shop.Scores.VoteAsync($"greet-{number}", isUp: version == "1.0.0");
        }

        (await shop.RunUntilAsync("cluster", "is withdrawn")).ShouldMatch(@"'greet' has a mean 'vote' of 0\.00 in \d+ tasks, and on 1\.0\.0 of 1\.00 in");
        (await shop.RunAsync("versions")).ShouldMatch(@"greet +1\.1\.0 .* vote 0\.00 \(n=\d+\)");
    }

    private static async Task OrderAsync(ShopVersions shop, string id)
    {
        await shop.Tasks.SubmitAsync(new TaskRequest { Id = id, Capability = "order", Input = Payload.FromObject(id) });
        await Wait.UntilAsync(() => shop.Tasks.GetAsync(id), task => task.AsleepSince > 0);
    }

    private static async Task<string> PayAsync(ShopVersions shop, string id)
    {
        await shop.RunAsync($"signal paid {id}");
        return await shop.RunUntilAsync($"task {id}", "result");
    }

    private static Task<string?> ChatAsync(ShopVersions shop, string person, string text = "Hello") =>
        shop.Tasks.CallAsync<string>("chat", text, new TaskCallOptions { Agent = $"clerk@{person}" });

    private static async Task<string> BreakAsync(ShopVersions shop)
    {
        for (var count = 0; count < 20; count++) await shop.Tasks.RunAsync(new TaskRequest { Capability = "greet", Input = Payload.FromObject("break") });
        return await shop.RunAsync("cluster");
    }
}
