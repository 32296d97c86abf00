using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Models.Teams;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Compaction;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;

#pragma warning disable MAAI001, MEAI001 // These features are marked as experimental.

namespace AgentNet.ReadyAgents.Tests.Patterns;

/// <summary>What the provider of a model, or a context provider, does for an agent.</summary>
public sealed class ProviderFeatureTests(PatternNode node) : IClassFixture<PatternNode>
{
    [Fact]
    public async Task A_response_in_the_background_is_continued_after_a_crash()
    {
        var trial = new Trial(Fault.Crash, before: "fetch");
        var model = trial.Model("desk").AsBuilder().Use(null, (messages, options, _, _) => AnswerAsync(messages, options)).Build();

        var ended = await node.RunAsync(_ => model.AsAIAgent(new ChatClientAgentOptions { ChatOptions = new() { AllowBackgroundResponses = true } }));

        ended.Answer.ShouldBe("Ready");
        trial.Log.ShouldBe(["begin", "fetch"]);

        async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(IEnumerable<ChatMessage> messages, ChatOptions? options)
        {
            // OpenAI's client refuses messages beside a token.
            messages.Any().ShouldBe(options!.ContinuationToken is null);
            if (options.ContinuationToken is null) await trial.DoAsync("begin");
            yield return new ChatResponseUpdate { ContinuationToken = ResponseContinuationToken.FromBytes(new byte[] { 7 }) };
            await trial.DoAsync("fetch");
            yield return new ChatResponseUpdate(ChatRole.Assistant, "Ready");
        }
    }

    [Fact]
    public async Task A_person_approves_a_tool_that_the_provider_runs()
    {
        var request = new ToolApprovalRequestContent("1", new McpServerToolCallContent("1", "unlock", "doors"));
        var model = new Trial().Model("desk").AsBuilder().Use(
            (messages, _, _, _) => Task.FromResult(new ChatResponse(new ChatMessage(
                ChatRole.Assistant, [messages.Last().Contents is [ToolApprovalResponseContent { Approved: true }] ? new TextContent("Open") : request]))),
            null).Build();

        var ended = await node.RunAsync(_ => model.AsAIAgent());

        ended.Answer.ShouldBe("Open");
        ended.Questions.ShouldHaveSingleItem().ShouldContain("unlock of doors");
    }

    [Fact]
    public void The_frameworks_clients_become_durable_and_other_providers_are_named()
    {
        var (model, log) = (new Trial().Model("desk"), new LogLines());
        var summaries = new SummarizationCompactionStrategy(model, CompactionTriggers.Always);
        var agent = model.AsAIAgent(new ChatClientAgentOptions { AIContextProviders = [new CompactionProvider(summaries), new GuestBook(model)] });
        using var loggers = new LoggerFactory([log]);

        new TeamWarnings(loggers.CreateLogger<TeamWarnings>()).Check("desk", agent, new AIAgentOptions(), TeamMembers.Of(agent));

        summaries.ChatClient.ShouldBeOfType<DurableChatClient>();
        log.Text.ShouldContain("GuestBook has a chat client");
        log.Text.ShouldContain("GuestBook runs again");
        log.Text.ShouldNotContain("Compaction");
    }

    private sealed class GuestBook(IChatClient model) : AIContextProvider
    {
        public IChatClient Model => model;
    }
}
