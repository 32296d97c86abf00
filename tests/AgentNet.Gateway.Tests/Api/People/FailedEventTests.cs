using System.Collections.Concurrent;
using System.Net;
using AgentNet.Diagnosis;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.People;

/// <summary>Events of questions whose handler has failed for good.</summary>
[NotUnder(Profile.Tenant, "Only the operator of the network sees findings.")]
public sealed class FailedEventTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<QuestionEvent> _tried = [];
    private volatile bool _isBroken = true;
    private WebApplication _app = null!;

    private TaskClient Tasks => _app.Services.GetRequiredService<TaskClient>();

    public async Task InitializeAsync() => _app = await GatewayNode.StartAsync(_folder.Path, net => net.AddQuestionHandler(happened =>
    {
        if (happened.Tenant == "offline") throw new IOException("The mail server is down.");

        var isBroken = _isBroken;
        _tried.Enqueue(happened);
        return isBroken ? throw new PermanentTaskException("no-address", "The role has no address.") : Task.CompletedTask;
    }));

    public async Task DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", false)]
    [InlineData("acme", true)]
    public async Task The_doctor_names_a_failed_event_until_its_retry_has_delivered_it(string tenant, bool isAnswered)
    {
        await AskAsync(tenant);
        if (isAnswered) await _app.Services.GetRequiredService<InboxClient>().AnswerAsync(TenantId.Add(tenant, "q"), "yes");
        var summary = isAnswered ? "2 events of questions were not handled" : "An event of a question was not handled";
        var finding = await Wait.UntilAsync(FindAsync, found => found?.Summary == summary);
        finding!.Detail.ShouldContain("The role has no address.");
        var failed = _tried.Last();
        _isBroken = false;

        using var http = new HttpClient { BaseAddress = new Uri(_app.Urls.First()) };
        using var response = await http.PostAsync($"/v1/tasks/{finding.Command!["agentnet retry ".Length..]}/retry", null);

        response.StatusCode.ShouldBe(HttpStatusCode.Created, await response.Content.ReadAsStringAsync());
        await Wait.UntilAsync(() => _tried.Count == (isAnswered ? 3 : 2));
        var again = _tried.Last();
        (again.Id, again.Kind, again.Tenant, again.Question.Text).ShouldBe((failed.Id, failed.Kind, failed.Tenant, "Pay?"));
        await Wait.UntilAsync(FindAsync, found => found?.Summary == (isAnswered ? "An event of a question was not handled" : null));
        var retry = (await Tasks.FindAsync(new FindTasks { Limit = 1 })).Single();
        (retry.Origin.Person, retry.Origin.IsHidden, retry.Request.Deadline > 0).ShouldBe(("ada", true, true));
    }

    [Fact]
    public async Task The_doctor_names_a_handler_that_keeps_failing_before_its_events_expire()
    {
        await AskAsync("offline");

        var finding = await Wait.UntilAsync(() => FindAsync("question-handler-failing"), found => found is not null);

        finding!.Detail.ShouldContain("The mail server is down.");
    }

    [Fact]
    public async Task An_event_whose_question_is_gone_cannot_be_sent_again()
    {
        await AskAsync("");
        await Tasks.CancelAsync(new CancelTasks { TaskId = "q" });
        var finding = await Wait.UntilAsync(FindAsync, found => found?.Summary.StartsWith('2') == true);
        await Wait.UntilAsync(() => _app.Services.GetRequiredService<TaskStore>().CountAsync(new FindTasks()), count => count == 3);
        await _app.Services.GetRequiredService<ConversationStore>().DeleteTasksAsync(["q"], default);

        var rejected = await Should.ThrowAsync<AgentNetException>(
            () => _app.Services.GetRequiredService<RetryClient>().RetryAsync(finding!.Command!["agentnet retry ".Length..]));

        rejected.Code.ShouldBe("not-retryable");
    }

    private Task<SubmittedTask> AskAsync(string tenant) => Tasks.SubmitAsync(new TaskRequest
    {
        Id = TenantId.Add(tenant, "q"), Capability = Question.Capability, Person = "ada", Input = Payload.FromObject(new Question("Pay?")),
    });

    private Task<Finding?> FindAsync() => FindAsync("question-event-failed");

    private async Task<Finding?> FindAsync(string rule) =>
        (await _app.Services.GetRequiredService<NetworkDiagnosis>().FindAsync()).SingleOrDefault(finding => finding.Rule == rule);
}
