using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.People;
using AgentNet.Tasks;

namespace AgentNet.Orchestration.Questions;

/// <summary>Passes the <see cref="QuestionEvents"/> to the handlers of this program. A program without handlers lacks this agent.</summary>
[Agent("questions", Instances = 1, MaxConcurrency = 32)]
internal sealed class QuestionEventAgent(IEnumerable<QuestionHandler> handlers, TaskClient tasks, InboxClient inbox, IServiceProvider services)
{
    [Capability(QuestionEvents.Asked)]
    public Task ReportAskedAsync(TaskContext context) => ReportAsync(context, _ => QuestionEventKind.Asked);

    [Capability(QuestionEvents.Ended)]
    public Task ReportEndedAsync(TaskContext context) => ReportAsync(context, state => state switch
    {
        TaskState.Completed => QuestionEventKind.Answered,
        TaskState.TimedOut => QuestionEventKind.Expired,
        TaskState.Cancelled or TaskState.Failed => QuestionEventKind.Withdrawn,
        _ => null,
    });

    private async Task ReportAsync(TaskContext context, Func<TaskState, QuestionEventKind?> kindOf)
    {
        // `agentnet check` must send no mail.
        await context.TaskHistory.HaltIfDryAsync("a handler of questions");

        // A question that is gone was forgotten.
        var (message, stop) = (DurableMessage.Read(context.Request), context.CancellationToken);
        var query = new FindTasks { Ids = { message.Sender }, Capability = Question.Capability, Limit = 1 };
        if (await tasks.FindAsync(query, stop) is not [var task] || kindOf(task.State) is not { } kind) return;

        var answer = kind == QuestionEventKind.Answered ? await tasks.ReadAsync<Answer>(task.Result, stop) : null;
        var happened = new QuestionEvent(message.Id, kind, (await inbox.DescribeAsync([task], stop))[0], services)
        {
            Answer = answer,
            Tenant = message.Tenant == "" ? null : message.Tenant,
            CancellationToken = stop,
        };
        foreach (var handler in handlers) await handler.HandleAsync(happened);
    }
}
