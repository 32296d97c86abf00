using System.Collections.Concurrent;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

public sealed class QuestionEventTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly ConcurrentQueue<QuestionEvent> _events = [];
    private bool _isMailDown;

    private IEnumerable<string> Heard => _events.Select(happened => $"{happened.Kind} {happened.Question.Addressee}");

    [Fact]
    public async Task A_handler_hears_of_each_question_and_of_its_end()
    {
        await using var network = await TestNetwork.StartAsync(AddDesk);
        var task = await network.SubmitAsync<bool>("decide", configure: request => request.Person = "ada");
        Heard.ShouldBe(["Asked role:manager"]);

        await network.AdvanceAsync(3 * Day);
        using (CurrentPerson.Use("dan", "director")) await network.AnswerAsync("no, too much");

        Heard.Order().ShouldBe(["Answered role:director", "Asked role:director", "Asked role:manager", "Expired role:manager"]);
        var last = _events.Last();
        (last.Question.Text, last.Question.Person, last.Question.TaskId).ShouldBe(("Pay?", "ada", task.Id));
        last.Answer.ShouldBe(new Answer("no", "dan") { Reason = "too much" });
        _events.Select(happened => happened.Id).ShouldBeUnique();
    }

    [Fact]
    public async Task The_question_of_a_cancelled_task_is_withdrawn()
    {
        await using var network = await TestNetwork.StartAsync(AddDesk);
        var task = await network.SubmitAsync<bool>("decide");

        await task.CancelAsync();

        Heard.ShouldBe(["Asked role:manager", "Withdrawn role:manager"]);
    }

    [Fact]
    public async Task A_handler_that_fails_gets_its_events_later_and_in_order_and_delays_no_task()
    {
        await using var network = await TestNetwork.StartAsync(AddDesk);
        _isMailDown = true;
        var task = await network.SubmitAsync<bool>("decide");
        await network.AdvanceAsync(TimeSpan.FromHours(1));
        await network.AnswerAsync("yes");
        (await task.GetAsync()).State.ShouldBe(TaskState.Completed);

        _isMailDown = false;
        await network.AdvanceAsync(TimeSpan.FromMinutes(11));

        Heard.ShouldBe(["Asked role:manager", "Answered role:manager"]);
    }

    [Fact]
    public async Task No_crash_loses_an_event()
    {
        var crashes = await TestNetwork.CrashEverywhereAsync(AddDesk, async network =>
        {
            _events.Clear();
            var task = await network.SubmitAsync<bool>("decide");
            await network.AdvanceAsync(3 * Day);
            await network.AnswerAsync("yes");
            await task.ResultAsync();
            await network.AdvanceAsync(Day);

            _events.DistinctBy(happened => happened.Id).Count().ShouldBe(4);
        });

        crashes.ShouldBeGreaterThan(0);
    }

    [Fact]
    public async Task A_handler_runs_for_the_tenant_and_the_person_sees_no_event()
    {
        string? tenant = null;
        await using var network = await TestNetwork.StartAsync(net => AddDesk(net.AddQuestionHandler(_ => Task.FromResult(tenant = Tenant.Current.Name))));
        using var acme = Tenant.Use("acme");
        using (CurrentPerson.Use("ada"))
        {
            await network.SubmitAsync<bool>("decide");
            (await network.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Limit = 10 })).ShouldHaveSingleItem();
        }

        var asked = _events.ShouldHaveSingleItem();
        (asked.Tenant, tenant).ShouldBe(("acme", "acme"));
        using (CurrentPerson.Use("max", "manager"))
            (await network.Services.GetRequiredService<InboxClient>().FindAsync(asked.Question.Id)).ShouldNotBeNull();
    }

    [Fact]
    public async Task Undelivered_events_do_not_use_up_the_open_tasks_of_a_tenant()
    {
        _isMailDown = true;
        await using var network = await TestNetwork.StartAsync(AddDesk, new() { Settings = { ["AgentNet:Tenants:acme:MaxOpen"] = "4" } });
        using var acme = Tenant.Use("acme");

        for (var approval = 0; approval < 6; approval++)
        {
            var task = await network.SubmitAsync<bool>("decide");
            await network.AnswerAsync("yes");
            (await task.ResultAsync()).ShouldBeTrue();
        }

        _isMailDown = false;
        await network.AdvanceAsync(Day);
        _events.Count.ShouldBe(12);
    }

    [Fact]
    public async Task A_program_without_a_handler_gets_no_further_task()
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("desk", "decide", (TaskContext context) => context.ApproveAsync("Pay?")));
        await network.SubmitAsync<bool>("decide");

        await network.AnswerAsync("yes");

        (await network.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Limit = 10 })).Count.ShouldBe(2);
    }

    private void AddDesk(AgentNetBuilder net) => net
        .AddAgent("desk", "decide", (TaskContext context) =>
            context.ApproveAsync(Addressee.Role("manager").Within(2 * Day, then: Addressee.Role("director")), "Pay?"))
        .AddQuestionHandler(happened =>
        {
            if (_isMailDown) throw new IOException("The mail server is down.");

            _events.Enqueue(happened);
            return Task.CompletedTask;
        });
}
