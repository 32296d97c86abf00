using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;

namespace AgentNet.Tests.People;

public sealed class InboxTests : IAsyncLifetime
{
    // Enough to ask the question on a busy machine, and less than it waits for its answer.
    private const int Timeout = 10_000;

    private LocalCluster _network = null!;

    private InboxClient Inbox => _network.Get<InboxClient>();

    public async Task InitializeAsync() => _network = await LocalCluster.StartAsync(1, net => net.AddAgent<Sender>());

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Fact]
    public async Task A_question_outlives_the_nodes_and_takes_none_of_the_task_s_time()
    {
        var task = await _network.Get<TaskClient>().SubmitAsync(new TaskRequest { Capability = "send", Input = Payload.FromObject("300 mails"), Timeout = Timeout, MaxRetries = 0 });
        var question = await WaitForQuestionAsync();
        (question.Text, question.AgentId, question.TaskId).ShouldBe(("Send 300 mails?", "sender-1", task.Id));

        await _network.RestartAsync();
        await Wait.UntilAsync(
            () => _network.Get<TaskClient>().GetAsync(task.Id),
            info => info is { AsksPersonSince: > 0 } and ({ AttemptCount: 2 } or { AsleepSince: > 0 })
                && info.WaitedForPersonUntil(Now()) > Timeout);

        (await Inbox.AnswerAsync(question.Id, "YES", "alice")).ShouldBe(new Answer("yes", "alice"));
        (await _network.Get<TaskClient>().WaitAsync(task.Id)).Result.ShouldBe(Payload.FromObject("Sent."));
        (await Inbox.GetAsync()).ShouldBeEmpty();
    }

    [Fact]
    [NotUnder(Profile.Tight, "It asks more questions than the limit allows.")]
    public async Task The_oldest_question_stays_in_an_inbox_of_any_size()
    {
        var ids = Enumerable.Range(0, 1100).Select(number => $"q{number}").ToList();
        await _network.Get<TaskClient>().SubmitAsync(ids.ConvertAll(id => new TaskRequest { Id = id, Capability = Question.Capability, Input = Payload.FromObject(new Question("Go?")) }));

        (await Inbox.GetAsync()).Select(question => question.Id).ShouldBe(ids);
    }

    [Fact]
    [NotUnder(Profile.Tight, "It asks more questions than the limit allows.")]
    public async Task A_page_continues_after_the_previous_one_and_is_full_whatever_others_were_asked()
    {
        var input = Payload.FromObject(new Question("Go?"));
        await _network.Get<TaskClient>().SubmitAsync([.. Enumerable.Range(0, 10).Select(number => new TaskRequest
        {
            Id = $"q{number}", Capability = Question.Capability, Input = input, Addressee = TaskRequest.ToRole + (number % 4 == 0 ? "staff" : "boss"),
        })]);

        var first = await Inbox.ListAsync(limit: 3);
        await Inbox.AnswerAsync("q2", "yes");
        (await IdsAsync(first[^1].Number, limit: 3)).ShouldBe(["q3", "q4", "q5"]);
        (await Inbox.FindAsync("q2")).ShouldBeNull();

        using var staff = CurrentPerson.Use("ada", "staff");
        (await IdsAsync(0, limit: 2)).ShouldBe(["q0", "q4"]);
        (await Inbox.FindAsync("q8")).ShouldNotBeNull();
        (await Inbox.FindAsync("q9")).ShouldBeNull();

        async Task<IEnumerable<string>> IdsAsync(long after, int limit) => (await Inbox.ListAsync(after, limit)).Select(question => question.Id);
    }

    [Fact]
    public async Task A_second_answer_is_told_the_first()
    {
        await _network.Get<TaskClient>().SubmitAsync(new TaskRequest { Capability = "send", Input = Payload.FromObject("1 mail") });
        var question = await WaitForQuestionAsync();
        (await Should.ThrowAsync<AgentNetException>(Inbox.AnswerAsync(question.Id, "perhaps"))).Message.ShouldBe("'perhaps' is not one of the allowed answers. Choose yes or no.");

        await Inbox.AnswerAsync(question.Id, "no", "bob");

        (await Should.ThrowAsync<AgentNetException>(Inbox.AnswerAsync(question.Id, "yes", "alice"))).Message.ShouldBe("bob has answered already: no");
    }

    private static long Now() => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    private async Task<OpenQuestion> WaitForQuestionAsync()
    {
        await Wait.UntilAsync(() => Inbox.GetAsync(), questions => questions.Count > 0);
        return (await Inbox.GetAsync())[0];
    }

    [Agent("sender", Instances = 1)]
    private sealed class Sender
    {
        [Capability("send")]
        public async Task<string> SendAsync(string what, TaskContext context) => await context.ApproveAsync($"Send {what}?") ? "Sent." : "Kept.";
    }
}
