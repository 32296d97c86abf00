using System.Diagnostics;
using AgentNet.Agents;
using AgentNet.Audit;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.People;
using AgentNet.Tenants;

namespace AgentNet.People;

/// <summary>Lists and answers the questions that agents ask users, on any node. A <see cref="CurrentPerson"/> gets those addressed to them.</summary>
public sealed partial class InboxClient(TaskClient tasks, IRequiredActor<Coordinator> coordinator)
{
    private const int BatchSize = 100;
    private const int SkippedAtOnce = 1000;

    private static readonly TimeSpan HoldPollInterval = TimeSpan.FromMilliseconds(50);

    // A program may set a deadline beyond the calendar, which means "never".
    private static readonly long LastTime = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    internal InboxClient(TaskClient tasks, IRequiredActor<Coordinator> coordinator, AuditLog audit)
        : this(tasks, coordinator) => Audit = audit;

    private AuditLog? Audit { get; }

    /// <summary>Returns all open questions, oldest first. <see cref="ListAsync"/> returns them in pages.</summary>
    public Task<IReadOnlyList<OpenQuestion>> GetAsync(CancellationToken cancellationToken = default) => ListAsync(0, int.MaxValue, cancellationToken);

    /// <summary>Returns the open questions of a task and of its sub-tasks at any depth, oldest first.</summary>
    public Task<IReadOnlyList<OpenQuestion>> GetAsync(string taskId, CancellationToken cancellationToken = default) =>
        SearchAsync(new FindTasks { BelowIds = { StoredIdsOf(taskId) } }, int.MaxValue, cancellationToken);

    /// <summary>Returns a page of the open questions, oldest first. A page with fewer than the limit is the last one.</summary>
    /// <param name="after">The <see cref="OpenQuestion.Number"/> of the last question of the previous page.</param>
    public Task<IReadOnlyList<OpenQuestion>> ListAsync(long after = 0, int limit = 100, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        return SearchAsync(new FindTasks { AfterNumber = after }, limit, cancellationToken);
    }

    /// <summary>Returns a question by its id, or null if it is not open.</summary>
    public async Task<OpenQuestion?> FindAsync(string questionId, CancellationToken cancellationToken = default) =>
        await SearchAsync(new FindTasks { Ids = { StoredIdsOf(questionId) } }, limit: 1, cancellationToken) is [var question] ? question : null;

    /// <summary>Returns a page of the open questions in the tasks of a person, to whomever they are addressed.</summary>
    internal Task<IReadOnlyList<OpenQuestion>> ListOfPersonAsync(string tenant, string person, long after, int limit, CancellationToken cancellationToken) =>
        SearchAsync(new FindTasks { Person = person, Tenant = tenant, WithoutTenant = tenant == "", AfterNumber = after }, limit, cancellationToken);

    private async Task<IReadOnlyList<OpenQuestion>> SearchAsync(FindTasks query, int limit, CancellationToken cancellationToken)
    {
        var caller = Tenant.Current;
        using var scope = caller.WithoutPerson();
        using var unlimited = Tenant.Current.UseKey(null);
        (query.Capability, query.OldestFirst, query.Limit) = (Question.Capability, true, limit);
        query.States.Add(TaskState.Pending);
        query.WithoutTenant |= caller is { IsRestricted: true, Name: "" };
        if (caller is { IsRestricted: true, Roles.Count: 0 }) query.Person = caller.Person;
        var found = new List<OpenQuestion>();
        while (found.Count < limit)
        {
            var page = await tasks.FindAsync(query, cancellationToken);
            var addressed = await SelectForKeyAsync(
                caller.Key, [.. page.Where(task => MayAnswer(caller, task) && !FourEyes.Excludes(task.Request, caller.Person))], cancellationToken);
            foreach (var some in addressed.Take(limit - found.Count).Chunk(BatchSize))
                found.AddRange(await DescribeAsync(some, cancellationToken));
            if (page.Count < query.Limit) break;

            // The store does not know to whom a question is addressed, so a person with a role reads past those of others.
            query = new FindTasks(query) { AfterNumber = page[^1].Number, Limit = Math.Max(limit, SkippedAtOnce) };
        }

        return caller.Person == "" ? found : found.ConvertAll(question => question with
        {
            Id = caller.LeaveId(question.Id),
            AgentId = question.AgentId is { } agent ? caller.LeaveAgent(agent) : null,
            TaskId = question.TaskId is { } task ? caller.LeaveId(task) : null,
        });
    }

    /// <summary>Nobody approves by role what was asked in their own task, or in work that has followed from it.</summary>
    private static bool MayAnswer(Tenant caller, TaskInfo question) => !caller.IsRestricted || (question.Owner == caller.Person
        ? !question.IsHiddenFromPerson
        : caller.Roles.Any(role => question.Request.Addressee == TaskRequest.ToRole + role));

    /// <summary>A client with a list of capabilities gets the questions of the tasks whose results it may read.</summary>
    private async Task<List<TaskInfo>> SelectForKeyAsync(KeyLimits? key, List<TaskInfo> questions, CancellationToken cancellationToken)
    {
        if (key is not { HasCapabilities: true }) return questions;

        var asking = await FindAskingAsync(questions, cancellationToken);
        return questions.FindAll(question => key.MaySeeQuestion(question.Request, asking.GetValueOrDefault(question.Request.ParentId)?.Request));
    }

    private async Task<Dictionary<string, TaskInfo>> FindAskingAsync(IEnumerable<TaskInfo> questions, CancellationToken cancellationToken)
    {
        Dictionary<string, TaskInfo> asking = [];
        foreach (var ids in questions.Select(question => question.Request.ParentId).Where(id => id != "").Distinct().Chunk(BatchSize))
            foreach (var task in await tasks.FindAsync(new FindTasks { Ids = { ids }, Limit = ids.Length }, cancellationToken)) asking[task.Request.Id] = task;
        return asking;
    }

    /// <summary>A key proves no name, but the same rule holds for the name that its client gives.</summary>
    private static bool IsOwnApproval(TaskInfo question, Answer answer) => answer is { Text: Question.Yes, By: { Length: > 0 } by }
        && by == question.Owner && question.EndedAt == 0 && question.Request.Addressee.StartsWith(TaskRequest.ToRole, StringComparison.Ordinal);

    /// <summary>A person may name a task of their own, or one of a customer.</summary>
    private static IEnumerable<string> StoredIdsOf(string taskId) =>
        ((string[])[Tenant.Current.Enter(taskId), TenantId.Add(Tenant.Current.Name, taskId)]).Distinct();

    internal async Task<OpenQuestion[]> DescribeAsync(TaskInfo[] questions, CancellationToken cancellationToken)
    {
        var asking = await FindAskingAsync(questions, cancellationToken);
        var texts = await Task.WhenAll(questions.Select(task => ReadAsync(task, cancellationToken)));
        var approvals = questions.Where((_, index) => texts[index].Choices is [Question.Yes, Question.No]);
        var calls = await tasks.Decisions.FindCallsAsync(approvals.Select(task => StoredIdOf(task.Request)));
        return [.. questions.Zip(texts, (task, question) =>
        {
            var request = task.Request;
            return new OpenQuestion(
                request.Id,
                question.Text,
                question.Choices,
                asking.GetValueOrDefault(request.ParentId)?.Attempts.LastOrDefault()?.AgentId,
                request.ParentId == "" ? null : request.ParentId,
                DateTimeOffset.FromUnixTimeMilliseconds(task.SubmittedAt),
                request.Deadline == 0 || request.Deadline > LastTime ? null : DateTimeOffset.FromUnixTimeMilliseconds(request.Deadline))
            {
                Number = task.Number,
                Addressee = Addressee.Read(request.Addressee),
                Person = request.Person == "" ? null : request.Person,
                IsApproval = question.Choices is [Question.Yes, Question.No],
                Call = calls.GetValueOrDefault(StoredIdOf(request)),
                Edit = question.ShowEdit(),
                Link = EditableQuestion.Is(request.Input) ? question.Link : null,
                Schema = request.AnswerSchema == "" || FourEyes.IsDemanded(request) ? null : JsonElement.Parse(request.AnswerSchema),
            };
        })];

        static string StoredIdOf(TaskRequest question) => TenantId.Add(Tenant.Current.Name, question.Id);
    }

    /// <summary>Answers with a value: a record or JSON that fits <see cref="OpenQuestion.Schema"/>, or an <see cref="ApprovalAnswer"/>.</summary>
    /// <param name="by">The name that the agent gets with the answer. The default for a user is their id.</param>
    /// <exception cref="AgentNetException">The value does not fit, so the question stays open: invalid-answer or edit-not-allowed.</exception>
    public Task<Answer> AnswerAsync<T>(string questionId, T value, string? by = null, CancellationToken cancellationToken = default) =>
        AnswerAsync(questionId, AnswerForm.TextOf(JsonSerializer.SerializeToElement(value, AgentJson.Options)), by, cancellationToken);

    /// <summary>Answers a question. Only the first answer counts: later ones fail with question-closed.</summary>
    /// <param name="text">For a typed question: JSON, a line "name: value" for each field, or the value of its only required field.</param>
    /// <param name="by">The name that the agent gets with the answer. The default for a user is their id.</param>
    public async Task<Answer> AnswerAsync(string questionId, string text, string? by = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Length > ApprovalForm.MaxAnswerLength && tasks.Options.Has(Change.AnswersHaveLimit)) throw ApprovalForm.TooLarge();

        var caller = Tenant.Current;
        var named = new FindTasks { Ids = { StoredIdsOf(questionId) }, Capability = Question.Capability, Limit = 2 };
        using var scope = caller.WithoutPerson();
        using var unlimited = Tenant.Current.UseKey(null);
        if (caller.IsRestricted)
        {
            by ??= caller.Person;
            named.WithoutTenant = caller.Name == "";
            questionId = (await tasks.FindAsync(named, cancellationToken)).FirstOrDefault(found => MayAnswer(caller, found))?.Request.Id
                ?? throw new AgentNetException("unknown-task", $"There is no question '{questionId}' for you. The inbox lists those that are open.");
        }

        var task = await tasks.GetAsync(questionId, cancellationToken);
        if (task.Request.Capability != Question.Capability) throw new AgentNetException("invalid-request", $"Task '{questionId}' is not a question. See `agentnet inbox`.");

        if (await SelectForKeyAsync(caller.Key, [task], cancellationToken) is [])
            throw new AgentNetException("unknown-task", $"There is no question '{questionId}' for this client. Its list May limits its inbox.");
        caller.Key?.RequireAddressee(task.Request.Addressee);

        var answer = FourEyes.Check(task, caller, Check(task, await ReadAsync(task, cancellationToken), text) with { By = by });
        if (IsOwnApproval(task, answer) && tasks.Options.Has(Change.OwnApprovalIsRefused))
            throw new AgentNetException(Problem.NotAllowed, $"'{by}' has asked for this, and cannot approve it. The question stays open for a colleague.");

        try
        {
            var content = await tasks.SaveAsync(questionId, answer, cancellationToken);
            content.Author = new AnswerAuthor { Name = caller.IsRestricted ? caller.Mark : caller.Key?.Client ?? "", IsPerson = caller.IsRestricted };
            await coordinator.ActorRef.AskSingletonAsync<QuestionAnswered>(
                new AnswerQuestion { TaskId = Tenant.Current.Enter(questionId), Answer = content }, cancellationToken);
            if (answer.Arguments is not null) Audit?.Record(new AuditEntry("inbox.edit", questionId) { Client = caller.Mark, Tenant = caller.Name });
        }
        catch (AgentNetException closed) when (closed.Problem.Code == "question-closed")
        {
            // If the request was repeated while the coordinator moved, the stored answer may be this one.
            var ended = await tasks.GetAsync(questionId, cancellationToken);
            var first = ended.State == TaskState.Completed ? await tasks.ReadAsync<Answer>(ended.Result, cancellationToken) : null;
            if (first is null && ended.Problem is { } reason)
                throw new AgentNetException("question-closed", $"Question '{questionId}' is no longer open. {reason.Message} See `agentnet inbox`.");
            if (first is null) throw;
            if ((first.Text, first.By, $"{first.Arguments}") != (answer.Text, answer.By, $"{answer.Arguments}"))
            {
                var edits = first.Arguments is null ? "" : ", with changed arguments";
                throw new AgentNetException("question-closed", $"{first.By ?? "Another user"} has answered already: {first.Text}{edits}");
            }
        }

        return answer;
    }

    /// <summary>
    /// Waits until the task of an answered question has gone on, and returns whether it is held instead. That happens if an
    /// update has removed the function of an approved call. An operator then decides, see docs/ai/updates.md.
    /// </summary>
    /// <param name="wait">The longest time to wait. A task that is still working then counts as not held.</param>
    /// <exception cref="AgentNetException">There is no such question for the current user.</exception>
    public async Task<bool> IsHeldAsync(string questionId, TimeSpan wait, CancellationToken cancellationToken = default)
    {
        var caller = Tenant.Current;
        var named = new FindTasks { Ids = { StoredIdsOf(questionId) }, Capability = Question.Capability, Limit = 2 };
        named.WithoutTenant = caller is { IsRestricted: true, Name: "" };
        using var scope = caller.WithoutPerson();
        var question = (await tasks.FindAsync(named, cancellationToken)).FirstOrDefault(found => MayAnswer(caller, found))
            ?? throw new AgentNetException("unknown-task", $"There is no question '{questionId}' for you.");
        if (question is { EndedAt: 0 } or { Request.ParentId: "" }) return false;

        // This waits for other nodes, and not for the clock of the network, which stands still in a test.
        for (var begun = Stopwatch.GetTimestamp(); ; await Task.Delay(HoldPollInterval, cancellationToken))
        {
            var task = await tasks.GetAsync(question.Request.ParentId, cancellationToken);

            // The team of a member whose agent is gone finishes its call.
            if (task is { State: TaskState.Cancelled, Request.ParentId: not "" }) task = await tasks.GetAsync(task.Request.ParentId, cancellationToken);
            if (task.IsHeld || task.EndedAt > 0 || task.AsleepSince >= question.EndedAt || Stopwatch.GetElapsedTime(begun) >= wait) return task.IsHeld;
        }
    }

    /// <summary>Returns the answer that a text stands for. A question that has ended is reported as closed, even if a form does not fit.</summary>
    private Answer Check(TaskInfo task, EditableQuestion question, string text)
    {
        Answer answer;
        try
        {
            answer = question.Choices is [Question.Yes, Question.No] ? ApprovalForm.Read(text, question.Edit) : new Answer(text);

            // During an update, a denial must still be possible.
            if (answer.Reason is not null && !tasks.Format.TryUse(Feature.ApprovalReasons)) answer = answer with { Reason = null };
            if (task.Request.AnswerSchema != "" && !FourEyes.IsDemanded(task.Request))
                return answer with { Text = new AnswerForm(task.Request.AnswerSchema).Read(answer.Text) };
        }
        catch (AgentNetException) when (task.EndedAt > 0)
        {
            return new Answer(text);
        }

        return question.Choices is not { Count: > 0 } choices ? answer : answer with
        {
            Text = choices.FirstOrDefault(choice => choice.Equals(answer.Text, StringComparison.OrdinalIgnoreCase))
                ?? throw new AgentNetException("invalid-request", $"'{text}' is not one of the allowed answers. Choose {string.Join(" or ", choices)}."),
        };
    }

    /// <summary>Reads a question. If its text is missing, returns one that says so, and the inbox still shows the others.</summary>
    private async Task<EditableQuestion> ReadAsync(TaskInfo task, CancellationToken cancellationToken)
    {
        try
        {
            return (EditableQuestion)AgentJson.Read((await tasks.Inputs.ReadAsync(task.Request, cancellationToken)).Span, typeof(EditableQuestion))!;
        }
        catch (PermanentTaskException missing)
        {
            return new EditableQuestion($"The question cannot be read. {missing.Message}");
        }
    }
}
