using System.Diagnostics;
using System.Text.Json.Nodes;
using AgentNet.Gateway.Tests.Chats;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Wirings;

// What the customer, the staff and the operator do. Each action returns when the answer has ended or asks a question.
internal sealed partial class Cell
{
    private readonly WiringNode _node;
    private readonly HashSet<string> _knownQuestions = [];
    private readonly HashSet<string> _waiting = [];
    private JsonObject _lastBody = [];
    private string _exchange = "";
    private AgentSession? _session;

    public ChatPage Page { get; private set; } = null!;

    /// <summary>The number of messages so far. A regenerated, edited or retried one counts again.</summary>
    public int MessageCount { get; set; }

    /// <summary>The stored id of the task that writes the newest answer.</summary>
    public string TaskId { get; private set; } = "";

    /// <summary>The state of the newest answer: "completed", "failed", "cancelled", "paused" or "refused".</summary>
    public string State { get; private set; } = "";

    /// <summary>The question at which the newest answer has paused.</summary>
    public OpenQuestion? Question { get; private set; }

    public T Get<T>()
        where T : notnull => _node.Services.GetRequiredService<T>();

    public void ExpectState(string state) => Expect(State == state, $"The answer is {State}, and not {state}.");

    public void OpenThread(string chat) => Page = new ChatPage(_node.Url, $"/{chat}", Person, ChatPage.NewKey());

    /// <summary>Signs the customer in with a token that limits their tasks.</summary>
    public async Task LimitAsync(PersonTokenOptions limits)
    {
        var token = await Get<PersonTokens>().CreateAsync(Person, Wiring.Name, limits);
        Page = Page with { User = null, Headers = new() { ["Authorization"] = $"Bearer {token.Token}" } };
    }

    /// <summary>Returns the message that makes the subject call these tools, one after the other.</summary>
    public string TextOf(params string[] tools) =>
        $"Please {(tools is [] ? "help" : string.Join(", ", tools))} for order {_order}.";

    public Task AskAsync(params string[] tools) => SendAsync("asks", Page.BodyOf(TextOf(tools), $"m{MessageCount}"));

    /// <summary>Presses Regenerate, which after a failure is Try again.</summary>
    public Task RegenerateAsync()
    {
        _lastBody["trigger"] = "regenerate-message";
        return SendAsync("regenerates", _lastBody);
    }

    public Task EditAsync(params string[] tools)
    {
        var id = $"{_lastBody["messages"]![0]!["id"]}";
        var body = Page.BodyOf(TextOf(tools), id);
        body["messageId"] = id;
        return SendAsync("edits", body);
    }

    public async Task AnswerAsync(string answer)
    {
        _log.Enqueue($"the staff answers {answer}");
        await Get<InboxClient>().AnswerAsync(Question!.Id, answer);
        await SettleAsync(id => id == TaskId);
    }

    public async Task StopAsync()
    {
        _log.Enqueue("the customer stops the answer");
        await StopWaitingAnswersAsync();
        await SettleAsync(id => id == TaskId);
    }

    /// <summary>Retries a task as an operator.</summary>
    public async Task RetryAsync(string taskId, RetryOptions? options = null)
    {
        _log.Enqueue("the operator retries");
        MessageCount++;
        try
        {
            var plan = await Get<RetryClient>().RetryAsync(taskId, options);
            await SettleAsync(id => id == plan.RetryId);
        }
        catch (AgentNetException error)
        {
            Refuse(error.Code, error.Message);
        }
    }

    /// <summary>Returns all tasks of the customer, as an operator sees them.</summary>
    public Task<IReadOnlyList<TaskInfo>> FindTasksAsync() =>
        Get<TaskClient>().FindAsync(new FindTasks { Person = Person, Limit = 1000 });

    public async Task UntilSubjectEndsAsync()
    {
        await Wait.UntilAsync(() => HasSubjectAnswered);
        await Wait.UntilAsync(FindTasksAsync, tasks => tasks.Where(task => task.Request.ParentId != "").All(HasEnded));
    }

    private static bool HasEnded(TaskInfo task) => task.EndedAt != 0;

    private async Task SendAsync(string action, JsonObject body)
    {
        _log.Enqueue($"the customer {action}: {body["messages"]![0]!["content"]}");
        _lastBody = body;
        MessageCount++;
        HasSubjectAnswered = false;
        Prompts.Clear();
        if (!Wiring.HasChat)
        {
            var message = body["messages"]![0]!;
            await CallAsync(new ChatMessage(ChatRole.User, $"{message["content"]}") { MessageId = $"{message["id"],16}" });
            return;
        }

        var response = await Page.PostAsync(ChatPage.AiSdk, body);
        if (response.Status != 200)
        {
            Refuse(response.ErrorHeader ?? $"{response.Status}", response.Body);
            return;
        }

        _exchange = $"{response.Event("start")["messageId"]}";
        await SettleAsync(id => id.StartsWith($"{_exchange}-p", StringComparison.Ordinal));
    }

    private async Task CallAsync(ChatMessage message)
    {
        var before = (await FindTasksAsync()).Select(task => task.Request.Id).ToList();
        try
        {
            using var request = Page.Headers.TryGetValue("traceparent", out var parent) ? new Activity("request").SetParentId(parent).Start() : null;
            using var person = CurrentPerson.Use(Person);
            var agent = Wiring.Call!(_node.Services);
            await agent.RunStreamingAsync(message, _session ??= await agent.CreateSessionAsync()).ToAgentResponseAsync();
        }
        catch (AgentNetException error)
        {
            Refuse(error.Code, error.Message);
        }

        if ((await FindTasksAsync()).LastOrDefault(task => !before.Contains(task.Request.Id)) is not { } run) return;

        _exchange = run.Request.Id;
        await SettleAsync(id => id == _exchange);
    }

    private void Refuse(string code, string message)
    {
        State = "refused";
        AddError(code, message);
    }

    private async Task SettleAsync(Func<string, bool> isAnswer)
    {
        await Wait.UntilAsync(async () =>
        {
            var tasks = await FindTasksAsync();
            var answer = tasks.LastOrDefault(task => task.Request.ParentId == "" && isAnswer(task.Request.Id));
            if (answer is null) return false;

            Question = HasEnded(answer) ? null : (await Get<InboxClient>().GetAsync())
                .FirstOrDefault(question => question.Person == Person && _knownQuestions.Add(question.Id));
            if (!HasEnded(answer) && Question is null) return false;

            TaskId = answer.Request.Id;
            State = Question is null ? $"{answer.State}".ToLowerInvariant() : "paused";
            foreach (var problem in tasks.Select(task => task.Problem).OfType<Problem>())
                AddError(problem.Code, problem.Message);
            return true;
        });

        if (Question is null) _waiting.Remove(_exchange);
        else _waiting.Add(_exchange);
        _log.Enqueue($"  the answer is {State} {Question?.Text}");
    }

    private Task StopWaitingAnswersAsync() => Task.WhenAll(_waiting.Select(Task (id) => Wiring.HasChat
        ? Page.PostAsync($"threads/{Page.Thread}/exchanges/{id}/stop", new { })
        : Get<TaskClient>().CancelAsync(new CancelTasks { TaskId = id })));
}
