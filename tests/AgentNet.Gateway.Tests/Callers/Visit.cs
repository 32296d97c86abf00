using System.Collections.Concurrent;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tasks.Callers;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>One user's visit to the application, with all that the calling code, the tools and the model have seen.</summary>
internal sealed partial class Visit
{
    /// <summary>The wiring without the node.</summary>
    public const string Alone = "alone";

    private readonly CallerNode _node;
    private readonly string _wiring;
    private readonly ConcurrentQueue<string> _seen = [];
    private readonly ConcurrentQueue<string> _events = [];
    private IServiceProvider _scope = null!;
    private int _points;

    /// <param name="wiring">The key of an agent or chat client of the <see cref="CallerNode"/>.</param>
    public Visit(CallerNode node, string wiring)
    {
        _node = node;
        _wiring = wiring;
        node.Visits[User] = this;
    }

    public string User { get; } = $"{Guid.NewGuid():n}";

    public Func<Visit, IChatClient, AITool[], AIAgent> Design { get; set; } = (_, model, tools) => model.AsAIAgent("Help.", "helper", tools: tools);

    public Func<ChatClientBuilder, ChatClientBuilder> Layers { get; init; } = client => client.UseFunctionInvocation();

    /// <summary>The number of the request or tool call just before which the attempt dies; 0 for none.</summary>
    public int DiesAt { get; init; }

    /// <summary>Whether the next attempt still has the caller's objects. Otherwise it has only the store, as on another node.</summary>
    public bool KeepsCaller { get; init; }

    public bool HasDied { get; private set; }

    /// <summary>Whether the model answers a message with the word "refuse".</summary>
    public bool IsModelMended { get; set; }

    /// <summary>Runs before the attempt dies in the middle of its answer to the word "break".</summary>
    public Func<Task> BeforeBreak { get; init; } = () => Task.CompletedTask;

    public Action<CarriedCaller> Refresh { get; set; } = _ => { };

    /// <summary>What the calling code has got.</summary>
    public List<string> Seen => [.. _seen];

    /// <summary>The requests to the model, and the calls of tools.</summary>
    public List<string> Events => [.. _events];

    public List<string> Effects => [.. _events.Where(line => line.StartsWith("tool ", StringComparison.Ordinal)).Select(line => line.Split(' ')[1])];

    public AIAgent Agent { get; private set; } = null!;

    public IChatClient Client => _wiring == Alone ? CreateClient() : _scope.GetRequiredKeyedService<IChatClient>(_wiring);

    /// <summary>The tools, as a call site makes them.</summary>
    public AITool[] Tools => CreateTools(_scope);

    public static string Describe(ChatMessage message) =>
        $"{message.Role}: {string.Join(' ', message.Contents.Select(Describe).Where(text => text != ""))}";

    /// <summary>Runs code in a request of this user.</summary>
    public Task RunAsync(Func<Task> code) => _node.InRequestAsync(User, http =>
    {
        _scope = http.RequestServices;
        _scope.GetRequiredService<CallerNode.Desk>().Number = "7";
        Agent = _wiring switch
        {
            Alone => CreateAgent(_scope),
            "durable" or "keyed" => _scope.GetRequiredKeyedService<AIAgent>(_wiring),
            _ => Design(this, Client, Tools[..^1]),
        };
        return code();
    });

    public AIAgent CreateAgent(IServiceProvider scope) => Design(this, new VisitModel(this), CreateTools(scope)[..^1]);

    public IChatClient CreateClient() => Layers(new VisitModel(this).AsBuilder()).Build();

    public void See(object? value) => _seen.Enqueue($"{value}".Replace(User, "USER"));

    /// <summary>A keyed agent has the name of its key.</summary>
    public AgentResponse See(AgentResponse response)
    {
        foreach (var message in response.Messages.Where(message => message.Contents.Any(content => Describe(content) != "")))
            See($"{message.AuthorName?.Replace("keyed", "helper")} {Describe(message)}");
        return response;
    }

    public async Task<AgentResponse> AskAsync(string text, AgentSession? session = null, AgentRunOptions? options = null) =>
        See(await Agent.RunAsync(text, session, options));

    public async Task<AgentResponse> StreamAsync(ChatMessage message, AgentSession? session = null, AgentRunOptions? options = null) =>
        See(await Agent.RunStreamingAsync(message, session, options).ToAgentResponseAsync());

    public Task<AgentResponse> StreamAsync(string text, AgentSession? session = null) => StreamAsync(new ChatMessage(ChatRole.User, text), session);

    public async Task NoteAsync(string happened)
    {
        if (TaskContext.Current is not null && Interlocked.Increment(ref _points) == DiesAt) await DieAsync();
        _events.Enqueue(happened.Replace(User, "USER"));
    }

    /// <summary>Ends the running attempt as a killed process does: it stores nothing more.</summary>
    public Task DieAsync()
    {
        HasDied = true;
        if (!KeepsCaller) _node.Get<CallerContexts>().Waiting.TryRemove(TaskContext.Current!.TaskId, out _);
        TaskContext.Current!.TaskHistory.Abandon();
        return new TaskCompletionSource().Task;
    }

    public Task<IReadOnlyList<TaskInfo>> FindTasksAsync() => _node.Get<TaskClient>().FindAsync(new FindTasks { Person = User, Limit = 100 });

    public Task<IReadOnlyList<TaskInfo>> UntilEndedAsync() => Wait.UntilAsync(FindTasksAsync, tasks => tasks.All(task => task.EndedAt > 0));

    public async Task<List<OpenQuestion>> FindQuestionsAsync() => [.. (await _node.Get<InboxClient>().GetAsync()).Where(one => one.Person == User)];

    /// <summary>Approves the user's only question, as the staff.</summary>
    public async Task ApproveAsync() => await _node.Get<InboxClient>().AnswerAsync(
        (await Wait.UntilAsync(FindQuestionsAsync, questions => questions.Count > 0)).ShouldHaveSingleItem().Id, "yes");

    private static string Describe(AIContent content) => content switch
    {
        TextContent text => text.Text,
        TextReasoningContent reasoning => $"<{reasoning.Text}>",
        FunctionCallContent call => $"{call.Name}({string.Join(',', call.Arguments?.Values ?? [])})",
        FunctionResultContent result => $"={result.Result}",
        ToolApprovalRequestContent request => $"may {Describe(request.ToolCall)}",
        DataContent file => $"{file.MediaType} of {file.Data.Length} bytes",
        UriContent link => $"{link.Uri}",
        _ => "",
    };
}
