using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Storage;
using Microsoft.Extensions.AI;

namespace AgentNet.Tests.Storage;

public sealed class FirstEntriesTests
{
    [Fact]
    public async Task A_damaged_or_missing_transcript_costs_only_its_own_title()
    {
        using var folder = new StoreFolder();
        var database = folder.CreateStore();
        var transcripts = new TranscriptStore(database, new PayloadStore(database));
        foreach (var owner in (string[])["a@whole", "a@damaged"])
            await transcripts.BeginAsync(owner, position: 1, new TranscriptEntry([new ChatMessage(ChatRole.User, "Hello")]) { TaskId = owner }, default);
        await database.WriteAsync([$"UPDATE payloads SET content = substr(content, 1, 5) WHERE owner = 'a@damaged'"]);

        var firsts = await transcripts.ReadFirstAsync(["a@damaged", "a@missing", "a@whole"], maxBytes: 1000, default);

        firsts.Select(first => $"{first.Key}: {first.Value.ToTitle()}").ShouldBe(["a@whole: Hello"]);
    }
}
