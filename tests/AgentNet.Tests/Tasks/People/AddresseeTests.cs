using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;

namespace AgentNet.Tests.People;

public sealed class AddresseeTests : IAsyncLifetime
{
    private LocalCluster _network = null!;

    private TaskClient Tasks => _network.Get<TaskClient>();

    private InboxClient Inbox => _network.Get<InboxClient>();

    public async Task InitializeAsync() => _network = await LocalCluster.StartAsync(1, net => net.AddAgent<Clerk>());

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Theory]
    [InlineData("person", "alice", "alice")]
    [InlineData("staff", "alice", "sam")]
    [InlineData("operator", "alice", "")]
    [InlineData("person", "", "")]
    [InlineData("staff", "", "alice sam")]
    public async Task Only_the_addressee_sees_and_answers_a_question(string wish, string owner, string addressees)
    {
        await Tasks.SubmitAsync(new TaskRequest(Clerk.Request("serve", wish, "a")) { Person = owner });
        var question = await WaitForQuestionAsync();
        (question.Person ?? "", question.IsApproval).ShouldBe((owner, true));

        // Alice is on the staff herself.
        foreach (var (person, role) in ((string, string)[])[("alice", "staff"), ("sam", "staff"), ("bob", "person")])
        {
            using var scope = CurrentPerson.Use(person, role);
            var isAsked = addressees.Contains(person);
            (await Inbox.GetAsync()).Count.ShouldBe(isAsked ? 1 : 0);
            (await Inbox.GetAsync("a")).Count.ShouldBe(isAsked ? 1 : 0);
            if (isAsked) continue;

            (await Should.ThrowAsync<AgentNetException>(() => Inbox.AnswerAsync(question.Id, "yes"))).Code.ShouldBe("unknown-task");
            (await Should.ThrowAsync<AgentNetException>(() => Tasks.GetAsync(question.Id))).Code.ShouldBe("unknown-task");
            (await Tasks.CancelAsync(new CancelTasks { TaskId = question.Id })).ShouldBe(0);
            (await Tasks.CountAsync(new FindTasks { Capability = Question.Capability })).ShouldBe(0);
        }

        var by = addressees.Split(' ')[0];
        using (by == "" ? null : CurrentPerson.Use(by, "staff")) (await Inbox.AnswerAsync(question.Id, "yes")).By.ShouldBe(by == "" ? null : by);
        (await Tasks.WaitAsync("a")).State.ShouldBe(TaskState.Completed);
    }

    [Fact]
    public async Task A_question_to_the_staff_outlives_the_nodes_and_stays_hidden_after_its_answer()
    {
        using (CurrentPerson.Use("alice")) await Tasks.SubmitAsync(Clerk.Request("serve", "staff", "a"));
        await WaitForQuestionAsync();
        await _network.RestartAsync();
        var question = await WaitForQuestionAsync();
        question.Addressee.ShouldBe(Addressee.Role("staff"));

        using var alice = CurrentPerson.Use("alice");
        var events = await Tasks.FollowAsync();
        using (CurrentPerson.Use("sam", "staff")) await Inbox.AnswerAsync(question.Id, "no");
        await foreach (var happened in events)
        {
            happened.TaskId.ShouldBe("a");
            if (happened.Ended is not null) break;
        }

        (await Should.ThrowAsync<AgentNetException>(() => Tasks.WaitAsync(question.Id))).Code.ShouldBe("unknown-task");
        await _network.RestartAsync();
        (await Tasks.FindAsync(new FindTasks { Limit = 9 })).ShouldHaveSingleItem().Request.Id.ShouldBe("a");
    }

    private async Task<OpenQuestion> WaitForQuestionAsync() => (await Wait.UntilAsync(() => Inbox.GetAsync(), found => found.Count == 1))[0];
}
