using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.Exchanges;
using AgentNet.Gateway.Access;
using AgentNet.People;
using AgentNet.Tasks.Inputs;
using AgentNet.Tasks.People;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>A conversation of the current person with the chat's agent. Each id from a client is looked up in it before it is used.</summary>
internal sealed partial class ChatThread
{
    public const int PageSize = 20;

    private const string IdPrefix = "chat-";
    private const int MaxAnswers = 100;
    private const int MaxOpenTasks = 100;

    private readonly ChatRequest _request;
    private byte[]? _salt;
    private bool _hasReadSalt;
    private FreeId? _freeId;

    public ChatThread(ChatRequest request, string id)
    {
        _request = request;
        Id = ThreadId.IsValid(id) ? id : throw new AgentNetException("invalid-id", ThreadId.Rule);
    }

    public string Id { get; }

    public string Conversation => $"{_request.Pool}@{Id}";

    private CancellationToken Aborted => _request.Aborted;

    private TaskClient Tasks => _request.Get<TaskClient>();

    private InboxClient Inbox => _request.Get<InboxClient>();

    private ExchangeClient Client => _request.Get<ExchangeClient>();

    private TranscriptClient Transcripts => _request.Get<TranscriptClient>();

    /// <summary>Returns the thread that a field of the request's body names.</summary>
    public static ChatThread NamedBy(ChatRequest request, JsonElement body, string field, string? requestId = null) => body.Text(field) is { } id
        ? new ChatThread(request, id) { RequestId = requestId }
        : throw new AgentNetException("invalid-id", $"The body needs the field '{field}' with the id of the thread as a string. {ThreadId.Rule}");

    public static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..32];

    public static string AnswerOf(bool isApproved) => isApproved ? "yes" : "no";

    public static string TextOf(Exchange exchange) => string.Concat(exchange.Input.Select(message => message.Text));

    /// <summary>Lists the person's threads in the order of their ids.</summary>
    public static async Task<List<(string Id, DateTimeOffset LastAt)>> ListAsync(ChatRequest request, string after, int limit)
    {
        var start = $"{request.Pool}@";
        var found = await request.Get<ConversationClient>()
            .FindAsync(request.Pool, after == "" ? "" : start + after, limit: limit, cancellationToken: request.Aborted);
        return [.. found.Select(one => (one.Id[start.Length..], one.LastAt))];
    }

    /// <summary>Returns the stored names of the person's threads in which an answer is paused.</summary>
    public static async Task<HashSet<string>> FindWaitingAsync(ChatRequest request)
    {
        var query = Tenant.Current.Enter(new FindTasks { Agent = request.Pool, Limit = MaxOpenTasks });
        var found = await request.Get<TaskClient>().AskAsync<TasksFound>(query, request.Aborted);
        return [.. found.Tasks.Where(task => task is { EndedAt: 0, PausedSince: > 0 }).Select(task => task.Request.Agent)];
    }

    /// <summary>Sends a message outside of all threads, for which the agent gets no tools.</summary>
    public static async Task<AnswerRun> SendAsideAsync(ChatRequest request, ChatMessage message)
    {
        var exchanges = request.Get<ExchangeClient>();
        var exchange = await exchanges.CreateRequestAsync(request.Agent, null, [message], new ChatOptions { ToolMode = ChatToolMode.None }, request.Aborted);
        exchange.Request.Only = CapabilityList.Of([]);
        using var admitted = await request.Get<TaskClient>().AdmitChatAsync(exchange.Request, request.Aborted);
        exchange.Request.HasNewId = true;
        var sent = await SubmitAsync(request, exchange, $"{IdPrefix}{Guid.NewGuid():N}");
        return new AnswerRun(new ExchangeView(sent.Id, "", request.Options), stop => exchanges.FollowAsync(sent, stop));
    }

    public Task<AnswerRun> SendAsync(ChatMessage message) => SendAsync(message, message.MessageId!, replaced: null);

    /// <summary>Returns the newest exchanges before a position, oldest first, and the position for the page before them.</summary>
    public Task<(IReadOnlyList<Exchange> Exchanges, long? Earlier)> ReadPageAsync(long before, int limit) =>
        Transcripts.GetPageAsync(Conversation, before, limit, Aborted);

    /// <summary>Returns the newest exchanges, oldest first.</summary>
    public Task<IReadOnlyList<Exchange>> ReadAsync(int limit = PageSize) => Transcripts.GetAsync(Conversation, before: 0, limit, Aborted);

    public Task<Exchange?> FindAsync(string exchangeId) => Transcripts.FindAsync(Conversation, exchangeId, Aborted);

    public async Task<Exchange> GetAsync(string exchangeId) => await FindAsync(exchangeId) ?? throw Unknown("answer");

    /// <summary>Reads an answer from its beginning.</summary>
    public AnswerRun Follow(Exchange exchange) => new(CreateView(exchange.TaskId), stop => FollowAsync(exchange, stop));

    /// <summary>Reads an answer after the steps that it has now.</summary>
    public AnswerRun Continue(Exchange exchange)
    {
        var run = Follow(exchange);
        run.KnownSteps = Show(exchange).FinishedSteps;
        return run;
    }

    /// <summary>Shows an exchange without its questions.</summary>
    public ExchangeView Show(Exchange exchange) => CreateView(exchange.TaskId).Load(exchange);

    public async Task<ExchangeView> ShowAsync(Exchange exchange)
    {
        var view = Show(exchange);
        if (exchange.State != ExchangeState.Paused) return view;

        var waits = _request.Get<ExchangeQuestions>();
        view.Ask(await waits.FindAsync(exchange.TaskId, exchange.Calls, Aborted));
        view.IsHeld = await waits.IsHeldAsync(exchange.TaskId, Aborted) ? true : null;
        view.WaitsForRoles = await FindDecidingRolesAsync(exchange) is [_, ..] roles ? roles : null;
        return view;
    }

    public async Task WaitWhilePausedAsync(Exchange exchange, CancellationToken cancellationToken)
    {
        var view = CreateView(exchange.TaskId);
        var steps = Show(exchange).FinishedSteps;
        var hasPaused = false;
        await foreach (var update in Client.FollowAsync(exchange.TaskId, cancellationToken))
        {
            view.Apply(update);
            if (hasPaused || view.Steps.Count > steps) return;
            hasPaused = update is ExchangeUpdate.Paused;
        }
    }

    public Task StopAsync(Exchange exchange) => exchange.State is ExchangeState.Running or ExchangeState.Paused
        ? Tasks.CancelAsync(new CancelTasks { TaskId = exchange.TaskId, Reason = "The user has stopped the answer." }, Aborted)
        : Task.CompletedTask;

    /// <summary>Finds the exchange that has asked a question, perhaps in a sub-task.</summary>
    public async Task<(Exchange Exchange, bool IsOpen)> FindQuestionAsync(string? questionId)
    {
        var question = await FindTaskAsync(questionId);
        var root = question;
        while (root is { Request.ParentId: not "" } && root.Request.Agent != Conversation) root = await FindTaskAsync(root.Request.ParentId);
        return question?.Request.Capability == Question.Capability && root is not null && await FindAsync(root.Request.Id) is { } exchange
            ? (exchange, question.EndedAt == 0)
            : throw Unknown("question");
    }

    /// <summary>Returns the first open question of the newest exchange that has one for the person.</summary>
    /// <param name="except">An exchange to leave out.</param>
    public async Task<(Exchange Exchange, QuestionView Question)?> FindOpenQuestionAsync(string? except = null)
    {
        var asking = (await FindOpenTasksAsync()).Where(task => task.AsksPersonSince > 0).Select(task => Tenant.Current.LeaveId(task.Request.Id));
        foreach (var id in asking.Where(id => id != except))
            if (await FindAsync(id) is { } exchange && (await ShowAsync(exchange)).Questions is [var question, ..]) return (exchange, question);
        return null;
    }

    /// <summary>Returns the open tasks of the thread with their stored ids, newest first. The coordinator has them all, also those that sleep.</summary>
    public async Task<List<TaskInfo>> FindOpenTasksAsync()
    {
        var found = await Tasks.AskAsync<TasksFound>(new FindTasks { Agent = Tenant.Current.EnterReceiver(Conversation), Limit = MaxOpenTasks }, Aborted);
        return [.. found.Tasks.Where(task => task.EndedAt == 0).OrderByDescending(task => task.Number)];
    }

    /// <summary>Answers questions of one exchange, and continues it. Repeating an answer changes nothing.</summary>
    public async Task<AnswerRun> AnswerAsync(IReadOnlyList<GivenAnswer> answers)
    {
        if (answers.Count > MaxAnswers) throw new AgentNetException("invalid-request", $"A request can answer at most {MaxAnswers} questions.");

        Exchange? asking = null;
        List<(string Question, string Text)> texts = [];
        foreach (var answer in answers)
        {
            var (exchange, isOpen) = await FindQuestionAsync(answer.Question);
            var waiting = exchange.Calls.All.Where(call => isOpen && call.Result is null);
            answer.CheckPlaceOfEdits(waiting.SelectMany(call => call.Proposed.Arguments?.Keys ?? []));
            var edits = answer.Echo.IsGiven() ? await FindEditsAsync(answer, exchange, isOpen) : answer.Edits;
            texts.Add((answer.Question!, ApprovalForm.TextOf(answer.Text, edits, answer.Reason)));
            new NewMessage(_request).AddText(texts[^1].Text);
            if ((asking ??= exchange).TaskId != exchange.TaskId)
                throw new AgentNetException("invalid-request", "The questions belong to different answers. Send them separately.");
        }

        foreach (var (question, text) in texts) await Inbox.AnswerAsync(question, text, cancellationToken: Aborted);
        return Continue(asking!);
    }

    private static AgentNetException Unknown(string kind) => new("unknown-exchange", $"This thread has no such {kind}. Reload the chat.");

    // The coordinator remembers the ids of deleted tasks. With the salt, a thread does not share ids with a deleted one of the same name.
    private static string ExchangeIdOf(byte[] salt, string messageId) => $"{IdPrefix}{Hash($"{Convert.ToHexString(salt)}\n{messageId}")}";

    private static Task<SubmittedTask> SubmitAsync(ChatRequest request, NewExchange exchange, string id)
    {
        exchange.Request.Id = id;
        exchange.Request.Budget = request.Options.Budget?.ToMessage();
        exchange.Request.SubmittedBy(request.Http.User);

        // A message that has arrived is sent, even if the person closes the page at once.
        return request.Get<ExchangeClient>().SendAsync(exchange, CancellationToken.None);
    }

    private async Task<byte[]?> FindSaltAsync()
    {
        if (!_hasReadSalt) _salt = await Transcripts.FindSaltAsync(Conversation, Aborted);
        _hasReadSalt = true;
        return _salt;
    }

    /// <summary>Returns the id for a message, and gives a new thread its salt.</summary>
    private async Task<string> CreateIdAsync(string key)
    {
        if (await FindSaltAsync() is { } salt) return ExchangeIdOf(salt, key);

        (_salt, var isNew) = await Transcripts.AddSaltAsync(Conversation, Aborted);
        var id = ExchangeIdOf(_salt, key);
        if (isNew) _freeId = new FreeId(id);
        return id;
    }

    /// <param name="key">Decides the id of the exchange.</param>
    private async Task<AnswerRun> SendAsync(ChatMessage message, string key, Exchange? replaced)
    {
        var exchange = await Client.CreateRequestAsync(_request.Agent, Id, [message], null, Aborted);
        exchange = exchange with { Input = exchange.Input with { Replaces = replaced?.Position, RequestId = RequestId } };
        using var admitted = await Tasks.AdmitChatAsync(exchange.Request, Aborted);
        if (replaced is not null)
        {
            // An edit that is rejected must leave the earlier answer running.
            await Client.CheckUploadsAsync(exchange, Aborted);
            await EndAsync(replaced);
        }

        var id = await CreateIdAsync(key);
        exchange.Request.FreeId = _freeId;
        try
        {
            var sent = await SubmitAsync(_request, exchange, id);
            return new AnswerRun(CreateView(id), stop => Client.FollowAsync(sent, stop));
        }
        catch (AgentNetException taken) when (taken.Code == "duplicate-id")
        {
            // Another request has sent this message at the same time, under an id of its own.
            var first = await ChatInput.ReadAsync((await Tasks.GetAsync(id, Aborted)).Request.Input, _request.Get<PayloadStore>(), Aborted);
            if (first.GetText() != message.Text) throw NotLast();
            return new AnswerRun(CreateView(id), stop => Client.FollowAsync(id, stop));
        }
    }

    private async Task<JsonElement?> FindEditsAsync(GivenAnswer answer, Exchange exchange, bool isOpen)
    {
        var calls = exchange.Calls.All.Select(call => call.Proposed);
        if (!isOpen) return EchoedArguments.FindRepeatedEdits(answer.Echo, calls);

        var asked = await _request.Get<ExchangeQuestions>().FindAsync(exchange.TaskId, exchange.Calls, Aborted);
        var (question, callId) = asked.FirstOrDefault(open => open.Question.Id == answer.Question);
        return EchoedArguments.FindEdits(answer.Echo, calls.LastOrDefault(call => call.CallId == callId), question?.Edit);
    }

    private async Task<List<string>> FindDecidingRolesAsync(Exchange exchange)
    {
        var query = new FindTasks { Capability = Question.Capability, States = { TaskState.Pending }, Person = Tenant.Current.Person, Limit = MaxAnswers };
        query.BelowIds.Add(await Tasks.ResolveAsync(exchange.TaskId, Aborted));
        using var scope = Tenant.Current.WithoutPerson();
        var addressees = (await Tasks.FindAsync(query, Aborted)).Select(question => question.Request.Addressee);
        var roles = addressees.Where(to => to.StartsWith(TaskRequest.ToRole, StringComparison.Ordinal)).Select(to => to[TaskRequest.ToRole.Length..]);
        return [.. roles.Distinct().Order(StringComparer.Ordinal)];
    }

    private ExchangeView CreateView(string exchangeId) => new(exchangeId, $"{_request.Root}/threads/{Id}", _request.Options);

    private async Task<TaskInfo?> FindTaskAsync(string? id) => id is not null && !id.Contains('~') && TaskRequestRules.IsValidId(id)
        && await Tasks.FindAsync(new FindTasks { Ids = { id }, Limit = 1 }, Aborted) is [var task] ? task : null;

    private async IAsyncEnumerable<ExchangeUpdate> FollowAsync(Exchange exchange, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The transcript outlives its tasks.
        if (exchange.State is ExchangeState.Completed or ExchangeState.Stopped && await FindTaskAsync(exchange.TaskId) is null)
        {
            foreach (var update in ExchangeView.UpdatesOf(exchange)) yield return update;
            yield return new ExchangeUpdate.Ended(exchange.State, Problem: null, new UsageDetails(), IsJoined: false, Answer: "")
            {
                IsCutOff = exchange.IsCutOff,
            };
        }
        else
        {
            await foreach (var update in Client.FollowAsync(exchange.TaskId, cancellationToken)) yield return update;
        }
    }
}
