using System.IO.Compression;
using AgentNet.Storage;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>Continues the conversations that each release has stored with tests/Compatibility/WriteStore.cs.</summary>
[Trait("Speed", "Slow")]
[NotUnder(Profile.Tenant, "The stored conversations have no tenant.")]
public sealed class EarlierStoreTests : IAsyncLifetime
{
    private readonly LogNode _node = new() { UsesProfile = false };

    public static TheoryData<string> ReleaseCommits { get; } = [.. Formats.Releases.Select(release => release.Commit)];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [MemberData(nameof(ReleaseCommits))]
    public async Task Conversations_continue_whole_and_keep_the_way_back_until_a_setting_ends_it(string release)
    {
        await using (var packed = new GZipStream(File.OpenRead(RepositoryRoot.Find($"tests/Compatibility/{release}/store.db.gz")), CompressionMode.Decompress))
        await using (var file = File.Create(Path.Combine(_node.DataFolder, "agentnet.db")))
            await packed.CopyToAsync(file);
        _node.Settings["AgentNet:Service"] = "shop";
        await _node.InitializeAsync();
        await ContinueAsync("short", turn: 4);
        _node.Get<Database>().Format.ShouldBe(Database.FirstFormat);

        _node.Settings["AgentNet:Defaults"] = "0.3";
        await _node.RestartAsync();
        await ContinueAsync("short", turn: 5);
        await ContinueAsync("long", turn: 4);
        _node.Get<Database>().Format.ShouldBe(Feature.ConversationLog);

        // A conversation that has begun its log keeps it.
        _node.Settings["AgentNet:CompactConversations"] = "false";
        await _node.RestartAsync();
        await ContinueAsync("short", turn: 6);
        await ContinueAsync("long", turn: 5);
    }

    private async Task ContinueAsync(string name, int turn)
    {
        await _node.SayAsync($"support@{name}", $"Grüße {turn}", $"Answer {turn}");

        var padding = new string('.', name == "long" ? 9000 : 0);
        var expected = Enumerable.Range(1, turn).SelectMany(IEnumerable<string> (earlier) => earlier > 3
            ? [$"user: Grüße {earlier}", $"assistant: Answer {earlier}"]
            : [$"user: Grüße {earlier}{padding}", "assistant: call look_up", "tool: In stock", $"assistant: Answer {earlier}"]);
        _node.Model.LastRequest.ShouldBe(expected.SkipLast(1));
    }
}
