using System.Reflection;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using AgentNet.Durable.Warnings;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Answers;

/// <summary>Runs a hosted agent to the end of its answer: asks people for the approvals that it returns, and throws the failures that it hides.</summary>
internal sealed class AgentStream(AIAgent agent, ModelHost host, TaskContext context)
{
    private readonly TaskModels _models = context.Models;
    private readonly List<(ToolApprovalRequestContent Request, bool IsOfWorkflow)> _approvals = [];
    private readonly HashSet<string> _speakers = [];

    public async IAsyncEnumerable<AgentResponseUpdate> RunAsync(IReadOnlyList<ChatMessage> messages, AgentSession session, AgentRunOptions options)
    {
        do
        {
            // The stream is read to its end also after a failure, so that the running steps of other members are stored.
            await foreach (var update in agent.RunStreamingAsync(messages, session, options, context.CancellationToken))
                if (Read(update) is { } shown) yield return shown;

            _models.ThrowIfFailed();
            context.CancellationToken.ThrowIfCancellationRequested();
            messages = await AskAsync();
        }
        while (messages.Count > 0);
    }

    /// <summary>The loop makes up a result for a call that sleeps or ends the run.</summary>
    public bool IsMadeUp(AIContent content) => content is FunctionResultContent { Exception: { } error } && _models.IsFailureOfAgent(error);

    /// <summary>Warns of a member whose requests are not stored.</summary>
    public void CheckSpeaker(AgentResponseUpdate update)
    {
        // The loop repeats an approved call with its result before it sends any request.
        if (update.Contents.Count > 0 && update.Contents.All(content => content is FunctionCallContent or FunctionResultContent)) return;

        if (update is { AgentId: { } id, RawRepresentation: ChatResponseUpdate } && _speakers.Add(id) && !host.Knows(id))
        {
            context.TaskHistory.Advise(
                CodeWarnings.NotDurable(update.AuthorName ?? "agent", "its chat client is unknown, also to budgets. Call AsDurable() on it."));
        }
    }

    private static Exception Unwrap(Exception error) => error is TargetInvocationException { InnerException: { } inner } ? Unwrap(inner) : error;

    private AgentResponseUpdate? Read(AgentResponseUpdate update)
    {
        if (update.RawRepresentation is WorkflowEvent { Data: Exception error } and (ExecutorFailedEvent or WorkflowErrorEvent))
        {
            _models.Fail(Unwrap(error));
            return null;
        }

        CheckSpeaker(update);
        if (update.RawRepresentation is RequestInfoEvent { Request.PortInfo.PortId: var port } && !update.Contents.Any(IsHidden))
        {
            context.TaskHistory.Advise(new CodeWarning(
                "port-unanswered", port, $"The team has stopped at the port '{port}', and no user is asked. Use an approval, or RunWorkflowAsync."));
        }

        if (!update.Contents.Any(IsHidden)) return update;

        _approvals.AddRange(update.Contents.OfType<ToolApprovalRequestContent>().Select(request => (request, update.RawRepresentation is RequestInfoEvent)));

        // The agent keeps the original for its history. A workflow repeats the request of its member.
        var shown = update.Contents.Select(content => content is ToolApprovalRequestContent request ? request.ToolCall : content)
            .Where(content => !IsHidden(content));
        return update.RawRepresentation is RequestInfoEvent ? null : new AgentResponseUpdate(update.Role, [.. shown])
        {
            AgentId = update.AgentId, AuthorName = update.AuthorName, MessageId = update.MessageId, ResponseId = update.ResponseId,
        };
    }

    private bool IsHidden(AIContent content) => content is ToolApprovalRequestContent || IsMadeUp(content);

    private async Task<IReadOnlyList<ChatMessage>> AskAsync()
    {
        var isWorkflow = _approvals.Exists(approval => approval.IsOfWorkflow);
        var requests = _approvals.Where(approval => approval.IsOfWorkflow == isWorkflow).Select(approval => approval.Request).ToList();
        _approvals.Clear();
        if (requests.Count == 0) return [];

        List<AIContent> responses = [];

        // Members that run at the same time return their requests in any order.
        foreach (var request in requests.OrderBy(request => request.ToolCall.CallId, StringComparer.Ordinal))
        {
            var answer = await ApproveAsync(request.ToolCall);
            responses.Add(request.CreateResponse(answer.Text == Question.Yes, Approval.ReasonOf(answer)));
        }

        return [new ChatMessage(ChatRole.User, responses)];
    }

    private Task<Answer> ApproveAsync(ToolCallContent content) => content switch
    {
        FunctionCallContent call when _models.Runs.FindCall(call) is { Function: { } function } known =>
            Approval.AskAsync(context, known, function, new AIFunctionArguments(call.Arguments), appliesEdits: false),
        FunctionCallContent call => Approval.AskAsync(context, call.Name, call.Arguments),
        McpServerToolCallContent call => Approval.AskAsync(context, $"{call.Name} of {call.ServerName}", call.Arguments),
        _ => Approval.AskAsync(context, content.GetType().Name, arguments: null),
    };
}
