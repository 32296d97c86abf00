using System.Collections.Concurrent;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;

namespace AgentNet.Tests.People;

public sealed class QuestionEventTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<QuestionEvent> _events = [];
    private LocalCluster _network = null!;

    private TaskClient Tasks => _network.Get<TaskClient>();

    public async Task InitializeAsync() => _network = await LocalCluster.StartAsync(1, net => net.AddAgent<Clerk>().AddQuestionHandler(happened =>
    {
        _events.Enqueue(happened);
        return Task.CompletedTask;
    }));

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Fact]
    public async Task A_question_that_expires_while_all_nodes_restart_is_reported()
    {
        var question = Clerk.Request(Question.Capability, new Question("Pay?"), "q");
        question.Deadline = DateTimeOffset.UtcNow.AddSeconds(1).ToUnixTimeMilliseconds();
        await Tasks.SubmitAsync(question);

        await _network.RestartAsync();

        await Wait.UntilAsync(() => _events.Any(happened => happened.Kind == QuestionEventKind.Expired));
        _events.Select(happened => (happened.Kind, happened.Question.Text)).Distinct()
            .ShouldBe([(QuestionEventKind.Asked, "Pay?"), (QuestionEventKind.Expired, "Pay?")]);
    }

    [Fact]
    public async Task The_events_of_a_person_are_forgotten_with_them()
    {
        using (CurrentPerson.Use("alice")) await Tasks.SubmitAsync(Clerk.Request("serve", "staff", "a"));
        await Wait.UntilAsync(() => !_events.IsEmpty);

        await _network.Get<ConversationClient>().ForgetPersonAsync("alice");

        (await Tasks.FindAsync(new FindTasks { Limit = 10 })).ShouldBeEmpty();
    }
}
