using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using A2A;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Http;
using AgentNet.People;
using Message = A2A.Message;
using TaskState = AgentNet.Messages.TaskState;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>
/// Handles the requests of A2A clients. Their tasks are tasks of the network and their contexts are conversations, so every node
/// knows them.
/// </summary>
internal sealed class AgentServer(
    TaskClient tasks,
    AgentRegistry registry,
    DescriptorStore descriptors,
    TaskView view,
    TaskUpdates updates,
    PushNotifications notifications,
    InboxClient inbox,
    CapabilitySearch capabilities,
    GatewayOptions options,
    IHostApplicationLifetime host)
{
    private const int DefaultPageSize = 50;
    private const int MaxTotalSize = 10_000;
    private const int MaxSearchLength = 1000;
    private const string Label = "protocol=a2a";

    /// <summary>Sends a message. Returns once the task has ended or asks a question, or at once if the client wants that.</summary>
    public async Task<SendMessageResponse> SendAsync(SendMessageRequest request, AgentAddress address, ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        var begin = await tasks.GetPositionAsync(after: null, cancellationToken);
        var task = await TakeAsync(request, address, user, cancellationToken);
        if (request.Configuration?.ReturnImmediately != true)
            await Waiting.ForAsync(options.MaxWait, stop => WaitAsync(task, begin, stop), host.ApplicationStopping, cancellationToken);
        return new SendMessageResponse
        {
            Task = await view.DescribeAsync(await tasks.GetAsync(task.Request.Id, cancellationToken), address, request.Configuration?.HistoryLength, cancellationToken: cancellationToken),
        };
    }

    public async Task<IAsyncEnumerable<TaskUpdate>> StreamAsync(SendMessageRequest request, AgentAddress address, ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        var begin = await tasks.GetPositionAsync(after: null, cancellationToken);
        var task = await TakeAsync(request, address, user, cancellationToken);
        return updates.FollowAsync(task, await tasks.FollowTaskAsync(task.Request.Id, begin, cancellationToken), address, cancellationToken: cancellationToken);
    }

    /// <param name="after">The last update that the client has, from any node; null to begin with the whole task.</param>
    public async Task<IAsyncEnumerable<TaskUpdate>> SubscribeAsync(SubscribeToTaskRequest request, StreamPosition? after, AgentAddress address, CancellationToken cancellationToken)
    {
        var begin = await tasks.GetPositionAsync(after?.After, cancellationToken);
        var task = await FindAsync(request.Id, address, cancellationToken);
        if (task.EndedAt > 0 && after is null)
            throw new A2AException($"Task '{request.Id}' has ended, so there are no more updates. Get the task instead.", A2AErrorCode.UnsupportedOperation);
        return updates.FollowAsync(task, await tasks.FollowTaskAsync(task.Request.Id, begin, cancellationToken), address, after, cancellationToken);
    }

    public async Task<AgentTask> GetAsync(GetTaskRequest request, AgentAddress address, CancellationToken cancellationToken) =>
        await view.DescribeAsync(await FindAsync(request.Id, address, cancellationToken), address, request.HistoryLength, cancellationToken: cancellationToken);

    public async Task<ListTasksResponse> ListAsync(ListTasksRequest request, AgentAddress address, CancellationToken cancellationToken)
    {
        var size = request.PageSize ?? DefaultPageSize;
        if (size is < 1 or > 100) throw new A2AException($"pageSize is {size}. Use 1 to 100.", A2AErrorCode.InvalidParams);
        if (ListPosition.Parse(request.PageToken ?? "") is not { } position)
            throw new A2AException($"'{request.PageToken}' is not a page token. Use the nextPageToken of the previous page.", A2AErrorCode.InvalidParams);

        // For the store, a task that waits for a person's answer is still running, or sleeps.
        var state = request.Status is A2AState.Unspecified ? null : request.Status;
        A2AState?[] stored = state == A2AState.InputRequired ? [A2AState.Working, A2AState.Submitted] : [state];
        var query = new FindTasks
        {
            States = { Enum.GetValues<TaskState>().Where(one => stored.Contains(TaskView.StateOf(one))) },
            // All tasks of a context, or else only those that A2A clients have submitted: agents submit many more to each other.
            Labels = { string.IsNullOrEmpty(request.ContextId) ? [Label] : Array.Empty<string>() },
            BeforeNumber = position.Before,
            Limit = ListPosition.Window,
        };
        if (state is not null && query.States.Count == 0) return new ListTasksResponse { Tasks = [], NextPageToken = "" };

        // A2A wants the latest change of status first, but the store only knows the order of submission.
        var found = await FindInContextAsync(query, request.ContextId, address, cancellationToken);
        var since = request.StatusTimestampAfter?.ToUnixTimeMilliseconds() ?? 0;
        var left = found.Where(task => TaskView.ChangedAt(task) >= since && (state is null || TaskView.StateOf(task) == state))
            .OrderByDescending(TaskView.ChangedAt).ThenByDescending(task => task.Number)
            .Where(position.IsBefore)
            .ToList();
        var page = left.Take(size).ToList();
        return new ListTasksResponse
        {
            Tasks = [.. await Task.WhenAll(page.Select(task => view.DescribeAsync(task, address, request.HistoryLength ?? 0, request.IncludeArtifacts == true, cancellationToken)))],
            NextPageToken = left.Count > size ? $"{position.After(page[^1])}" : found.Count == ListPosition.Window ? $"{new ListPosition(found[^1].Number)}" : "",
            PageSize = page.Count,
            TotalSize = await tasks.CountAsync(query, MaxTotalSize, cancellationToken),
        };
    }

    public async Task<AgentTask> CancelAsync(CancelTaskRequest request, AgentAddress address, CancellationToken cancellationToken)
    {
        var task = await FindAsync(request.Id, address, cancellationToken);
        if (task.EndedAt == 0)
        {
            await tasks.CancelAsync(new CancelTasks { TaskId = request.Id, Reason = "Cancelled over A2A." }, cancellationToken);
            task = await FindAsync(request.Id, address, cancellationToken);
        }

        return task.State == TaskState.Cancelled
            ? await view.DescribeAsync(task, address, cancellationToken: cancellationToken)
            : throw new A2AException($"Task '{request.Id}' has already ended.", A2AErrorCode.TaskNotCancelable);
    }

    /// <summary>Handles a message. With the id of a task, it answers the question of that task; any other message begins a task.</summary>
    /// <returns>The task before its agent reacted to the message, so that a stream has the same updates for a fast agent as for a slow one.</returns>
    private async Task<TaskInfo> TakeAsync(SendMessageRequest request, AgentAddress address, ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        var message = request.Message ?? throw new A2AException("The request has no message.", A2AErrorCode.InvalidParams);
        if (string.IsNullOrEmpty(message.TaskId)) return await SubmitAsync(request, address, user, cancellationToken);

        var task = await FindAsync(message.TaskId, address, cancellationToken);
        if (!string.IsNullOrEmpty(message.ContextId) && message.ContextId != TaskView.ContextOf(task.Request))
            throw new A2AException($"Task '{message.TaskId}' belongs to the context '{TaskView.ContextOf(task.Request)}', and not to '{message.ContextId}'. Leave contextId out.", A2AErrorCode.InvalidParams);
        var question = await view.FindQuestionAsync(task, cancellationToken) ?? throw new A2AException(
            $"Task '{message.TaskId}' {(task.EndedAt > 0 ? "has ended" : "waits for no answer")}. Send the message without taskId to begin another task in the same context.",
            A2AErrorCode.UnsupportedOperation);
        var answer = string.Join("\n\n", message.Parts.Select(part => part.Text ?? $"{part.Data}"));
        await inbox.AnswerAsync(question.Id, answer, user.NameInAnswers(), cancellationToken);
        return task;
    }

    /// <summary>Begins a task. A repeated message gets the same task, as it is now.</summary>
    private async Task<TaskInfo> SubmitAsync(SendMessageRequest request, AgentAddress address, ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        var message = request.Message;
        if (message.ContextId is { Length: > 0 } given && !TaskRequestRules.IsValidId(given))
            throw new A2AException($"'{given}' cannot be a context here. Use letters, digits, '.', '_' and '-', or leave it out.", A2AErrorCode.InvalidParams);

        var (agent, capability) = await ChooseSkillAsync(request, address, user, cancellationToken);
        var schema = await descriptors.GetInputSchemaAsync(agent, capability, cancellationToken);
        var input = MessageInput.Read(message, schema.Text);

        // The id depends only on the message, since a client that got no answer sends it again.
        var id = Convert.ToHexStringLower(SHA256.HashData([.. Encoding.UTF8.GetBytes($"{message.MessageId}\n{message.ContextId}\n{capability}\n"), .. input.Inline.Span]).AsSpan(0, 16));
        var push = request.Configuration?.PushNotificationConfig;
        if (push is not null) Tenant.Current.RefusePerson("use push notifications");
        if (push is not null) await notifications.CheckAsync(push, cancellationToken);
        var context = string.IsNullOrEmpty(message.ContextId) ? id : message.ContextId;
        var submitted = await tasks.SubmitAsync(
            new TaskRequest
            {
                Id = id,
                Capability = capability,
                Input = input,

                // Workers have no conversations. For them, a context is a batch.
                Agent = agent.IsWorker ? agent.Name : $"{agent.Name}@{context}",
                BatchId = agent.IsWorker ? context : "",
                Labels = { Label, $"{TaskView.MessageLabel}={message.MessageId}" },
            }.SubmittedBy(user),
            cancellationToken);
        if (push is not null) await notifications.SubscribeAsync(id, push, address, cancellationToken);

        var task = await tasks.GetAsync(id, cancellationToken);
        return submitted.Existing ? task : new TaskInfo { Request = task.Request, State = TaskState.Pending, SubmittedAt = task.SubmittedAt };
    }

    private async Task WaitAsync(TaskInfo task, EventId begin, CancellationToken cancellationToken)
    {
        // The task of a repeated message may have ended or asked already, and one that got an answer may have more questions.
        if (task.EndedAt > 0 || await view.FindQuestionAsync(task, cancellationToken) is not null) return;

        await foreach (var happened in await tasks.FollowTaskAsync(task.Request.Id, begin, cancellationToken))
        {
            if (happened.TaskId == task.Request.Id && happened.Ended is not null) return;
            if (happened.Submitted?.Capability == Question.Capability) return;
        }
    }

    /// <summary>Chooses the skill that the message names, or else that of its context, or else the only one, or the one that matches its words.</summary>
    private async Task<(RegisteredAgent Agent, string Skill)> ChooseSkillAsync(
        SendMessageRequest request, AgentAddress address, ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        var (skill, pool) = (Find(request.Message.Metadata) ?? Find(request.Metadata), address.Agent);
        if (request.Message.ContextId is { Length: > 0 } context
            && await FindInContextAsync(new FindTasks { Capability = skill ?? "", Limit = 1 }, context, address, cancellationToken) is [var last])
        {
            (skill, pool) = (last.Request.Capability, AgentId.IsConversation(last.Request.Agent) ? AgentId.PoolOf(last.Request.Agent) : last.Request.Agent);
        }

        if (skill is null && FindSkills() is [var only]) skill = only;
        if (skill is null && address.Agent == "" && await UnderstandAsync(request.Message, cancellationToken) is { } meant) skill = meant;

        // A conversation stays with its agent. A new one prefers an active agent.
        var agent = registry.View.Offering(skill ?? "").Where(IsOffered)
            .OrderByDescending(agent => agent.Name == pool).ThenByDescending(agent => registry.StatusOf(agent) == AgentStatus.Active).FirstOrDefault();
        if (agent is not null) return (agent, skill!);

        var known = FindSkills();
        throw new A2AException(
            $"{(skill is null ? "The message does not say which skill it is for" : $"There is no skill '{skill}'")}. Name one in its metadata as '{AgentCards.SkillKey}': {string.Join(", ", known.Take(20))}{(known.Count > 20 ? ", ..." : ".")}",
            A2AErrorCode.InvalidParams);

        List<string> FindSkills() =>
            [.. registry.View.Capabilities.Where(one => user.Sees(one) && registry.View.Offering(one).Any(IsOffered)).Order(StringComparer.Ordinal)];

        bool IsOffered(RegisteredAgent by) => (address.Agent == "" || by.Name == address.Agent) && PersonIdentity.Of(user)?.MayUseAgent(by.Name) != false;

        static string? Find(Dictionary<string, JsonElement>? metadata) =>
            metadata?.GetValueOrDefault(AgentCards.SkillKey) is { ValueKind: JsonValueKind.String } name ? name.GetString() : null;
    }

    /// <summary>Finds the capability that matches the words of a message, among those that accept plain text. Returns null if none matches well.</summary>
    private async Task<string?> UnderstandAsync(Message message, CancellationToken cancellationToken)
    {
        var text = string.Join('\n', message.Parts.Select(part => part.Text));
        if (string.IsNullOrWhiteSpace(text)) return null;

        var (found, _) = await capabilities.RankAsync(text[..Math.Min(text.Length, MaxSearchLength)], cancellationToken);
        return found.FirstOrDefault(one => one.Score >= CapabilitySearch.GoodScore && new PayloadSchema(one.Capability.InputSchema).FindViolation("\"\""u8.ToArray()) is null)?.Capability.Name;
    }

    private async Task<IReadOnlyList<TaskInfo>> FindInContextAsync(FindTasks query, string? context, AgentAddress address, CancellationToken cancellationToken)
    {
        query.Agent = string.IsNullOrEmpty(context) ? address.Agent : $"{address.Agent}@{context}";
        var found = await tasks.FindAsync(query, cancellationToken);
        if (found.Count > 0 || string.IsNullOrEmpty(context)) return found;

        (query.Agent, query.BatchId) = (address.Agent, context);
        return await tasks.FindAsync(query, cancellationToken);
    }

    /// <summary>Finds a task. At the address of an agent, only its own tasks are found.</summary>
    public async Task<TaskInfo> FindAsync(string id, AgentAddress address, CancellationToken cancellationToken)
    {
        var task = await tasks.GetAsync(id ?? "", cancellationToken);
        return new FindTasks { Agent = address.Agent }.Fits(task) ? task : throw new AgentNetException("unknown-task", $"There is no task '{id}'.");
    }
}
