using AgentNet.AI.Traces;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Traces;

/// <summary>Runs alone, since a listener of another test would apply to the whole process.</summary>
[Collection(nameof(UntracedTests))]
[CollectionDefinition(nameof(UntracedTests), DisableParallelization = true)]
public sealed class UntracedTests
{
    [Fact]
    public void Without_a_listener_no_layer_gets_between_a_client_and_its_reader()
    {
        var model = new FixedModel();

        new TracedChatClient(model).GetStreamingResponseAsync("Hello").ShouldBeSameAs(model.Answer);
    }

    private sealed class FixedModel : TestModel
    {
        public IAsyncEnumerable<ChatResponseUpdate> Answer { get; } = new TestModel().GetStreamingResponseAsync("Hello");

        protected override IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
            List<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken) => Answer;
    }
}
