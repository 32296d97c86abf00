using AgentNet.AI.Exchanges;
using AgentNet.Exchanges;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>What a model reads after the last exchange was replaced.</summary>
public sealed class ReplacementTests(LogNode node) : IClassFixture<LogNode>
{
    [Theory]
    [InlineData("support")]
    [InlineData("team")]
    public Task The_session_goes_back_in_the_log(string agent) => CheckAsync(node, agent);

    [Fact]
    public async Task The_session_goes_back_in_a_store_that_keeps_whole_sessions()
    {
        var whole = new LogNode { Settings = { ["AgentNet:CompactConversations"] = "false" } };
        await whole.InitializeAsync();
        try
        {
            await CheckAsync(whole, "support");
        }
        finally
        {
            await whole.DisposeAsync();
        }
    }

    [Theory]
    [InlineData("support@twice")]
    [InlineData("team@twice")]
    public async Task A_call_that_the_model_repeats_in_spite_of_the_note_runs_again(string conversation)
    {
        node.Model.Reset();
        await node.SayAsync(conversation, "Look", "Seen", "look_up");
        node.Model.Answer(node.Model.Call("look_up")).Answer(node.Model.Call("look_up")).Answer("Seen again");

        await ReplaceAsync(node, conversation, "Look");

        var results = node.Model.LastRequest.Where(message => message.StartsWith("tool: ", StringComparison.Ordinal)).Select(text => text[^500..]).ToList();
        results.Select(result => result == results[0]).ShouldBe([true, true, false]);
    }

    private static async Task CheckAsync(LogNode node, string agent)
    {
        var conversation = $"{agent}@back";
        node.Model.Reset();
        await node.SayAsync(conversation, "One", "First");
        await node.SayAsync(conversation, "Two", "Second");
        foreach (var text in (string[])["Zwei", "Deux"])
        {
            node.Model.Answer($"To {text}");
            await ReplaceAsync(node, conversation, text);
            node.Model.LastRequest.ShouldBe(["user: One", "assistant: First", $"user: {text}"]);
        }

        // The replaced answer stays away although its replacement has failed.
        await node.RestartAsync();
        node.Model.Answer(new PermanentTaskException("model-failed", "It is away."));
        await ReplaceAsync(node, conversation, "Dos");
        await node.SayAsync(conversation, "Three", "Third");
        await node.RestartAsync();
        await node.SayAsync(conversation, "Four", "Fourth");

        node.Model.LastRequest.ShouldBe(["user: One", "assistant: First", "user: Three", "assistant: Third", "user: Four"]);
    }

    private static async Task ReplaceAsync(LogNode node, string conversation, string text)
    {
        var exchanges = node.Get<ExchangeClient>();
        var last = (await node.Get<TranscriptClient>().GetAsync(conversation))[^1];
        var next = await exchanges.CreateRequestAsync(conversation.Split('@')[0], conversation.Split('@')[1], [new(ChatRole.User, text)], null, default);
        var sent = await exchanges.SendAsync(next with { Input = next.Input with { Replaces = last.Position } }, default);
        await node.Get<TaskClient>().WaitAsync(sent.Id);
    }
}
