using AgentNet.Cli.Tests.Commands.Replays;

namespace AgentNet.Cli.Tests.Commands;

public sealed class TeamCommandTests(ReplayNode node) : IClassFixture<ReplayNode>
{
    [Fact]
    public async Task Chat_transcript_timeline_and_usage_name_the_members()
    {
        (await node.RunAsync("chat", "team", "Go.", "--as", "kim")).Output.ShouldBe("[writer] Write. Go.\n\n[editor] Edit. Write. Go.\n");

        (await node.RunAsync("conversations", "team@kim")).Output.ShouldMatch(@"assistant +\[editor\] Edit\.");
        (await node.RunAsync("task")).Output.ShouldMatch(@"by member:? +writer: \d+ tokens; editor: \d+ tokens\n");
        (await node.RunAsync("task", "--timeline")).Output.ShouldContain("editor: asked");
    }
}
