using System.Collections.Concurrent;
using System.Net;
using AgentNet.AI.Runs;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>An update gives the durable agent or chat client another name, and then a message is sent again.</summary>
[Trait("Speed", "Slow")]
public sealed class RenamedCallerTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<string> _effects = [];
    private readonly string _messageId = $"{Guid.NewGuid():n}";
    private WebApplication? _app;
    private HttpStatusCode? _failureAfterTools;
    private bool _needsApproval;

    private IServiceProvider Services => _app!.Services;

    private AITool[] Tools =>
    [
        Tool("refund").WithUndo((string _) => Task.FromResult(Note("undo"))),
        _needsApproval ? Tool("close").ApprovedBy(Addressee.Role("staff")) : Tool("close"),
    ];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await StopAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("client", false)]
    [InlineData("client", true)]
    [InlineData("agent", false)]
    [InlineData("agent", true)]
    public async Task A_retry_repeats_no_call_and_leaves_no_run_open(string kind, bool isInterrupted)
    {
        await StartAsync(kind, "chat");
        _failureAfterTools = isInterrupted ? HttpStatusCode.ServiceUnavailable : null;
        using var left = new CancellationTokenSource();
        var first = SendAsync(kind, "chat", isInBackground: true, left.Token);
        await Wait.UntilAsync(FindRunsAsync, runs => runs is [{ ModelWait: not null } or { EndedAt: > 0 }]);
        await left.CancelAsync();
        await ((Task)first).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        await StartAsync(kind, "support");
        _failureAfterTools = null;
        (await SendAsync(kind, "support")).ShouldBe("Done.");
        (await SendAsync(kind, "support")).ShouldBe("Done.");

        _effects.ShouldBe(["refund", "close"]);
        (await FindRunsAsync()).Select(run => (run.Request.Capability, run.State)).ShouldBe(
            [("chat", isInterrupted ? TaskState.Cancelled : TaskState.Completed), ("support", TaskState.Completed)], ignoreOrder: true);
    }

    [Fact]
    public async Task A_retry_asks_again_for_an_approval_that_was_open()
    {
        _needsApproval = true;
        await StartAsync("client", "chat");
        (await SendAsync("client", "chat")).ShouldBe(RunAnswer.Waits);

        await StartAsync("client", "support");
        (await SendAsync("client", "support")).ShouldBe(RunAnswer.Waits);
        var inbox = Services.GetRequiredService<InboxClient>();
        await inbox.AnswerAsync((await inbox.GetAsync()).ShouldHaveSingleItem().Id, "yes");

        await Wait.UntilAsync(FindRunsAsync, runs => runs.All(run => run.EndedAt > 0));
        _effects.ShouldBe(["refund", "close"]);
    }

    [Fact]
    public async Task Two_clients_of_one_build_each_run_the_same_message()
    {
        await StartAsync("client", "chat", "support");
        _failureAfterTools = HttpStatusCode.BadRequest;
        await Should.ThrowAsync<Exception>(() => SendAsync("client", "chat"));
        var failed = (await Wait.UntilAsync(FindRunsAsync, runs => runs is [{ EndedAt: > 0 }]))[0];
        _effects.Clear();

        _failureAfterTools = null;
        (await SendAsync("client", "support")).ShouldBe("Done.");
        _effects.ShouldBe(["refund", "close"]);
        await Should.NotThrowAsync(() => Services.GetRequiredService<RetryClient>().RetryAsync(failed.Request.Id));
    }

    private AIFunction Tool(string name) => AIFunctionFactory.Create(() => Note(name), name);

    private string Note(string effect)
    {
        _effects.Enqueue(effect);
        return effect;
    }

    private AIContent Answer(List<ChatMessage> messages, ChatOptions? options)
    {
        var called = messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>().Select(call => call.Name);
        if (options!.Tools!.Select(tool => tool.Name).Except(called).FirstOrDefault() is { } next) return new FunctionCallContent($"{Guid.NewGuid():n}", next);
        return _failureAfterTools is { } status ? throw new HttpRequestException("No.", null, status) : new TextContent("Done.");
    }

    private async Task<string> SendAsync(string kind, string name, bool? isInBackground = null, CancellationToken stop = default)
    {
        var message = new ChatMessage(ChatRole.User, "Refund my order.") { MessageId = _messageId };
        if (kind == "agent")
        {
            var agent = Services.GetRequiredKeyedService<AIAgent>(name);
            return (await agent.RunAsync(message, options: new() { AllowBackgroundResponses = isInBackground }, cancellationToken: stop)).Text;
        }

        var options = new ChatOptions { Tools = Tools, AllowBackgroundResponses = isInBackground };
        return (await Services.GetRequiredKeyedService<IChatClient>(name).GetResponseAsync(message, options, stop)).Text;
    }

    private async Task<List<TaskInfo>> FindRunsAsync()
    {
        var tasks = await Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { IdPrefix = "run-", Limit = 100 });
        return [.. tasks.Where(task => task.Request.ParentId == "")];
    }

    private async Task StartAsync(string kind, params string[] names)
    {
        await StopAsync();
        var builder = TestHost.CreateWebBuilder(_folder.Path, ("AgentNet:Defaults", TestDefaults.Newest));
        builder.UseProfile();
        foreach (var name in names)
        {
            if (kind == "agent") builder.Services.AddKeyedSingleton<AIAgent>(name, new TestModel(Answer).AsAIAgent(tools: Tools));
            else builder.Services.AddKeyedChatClient(name, new TestModel(Answer)).UseFunctionInvocation();
        }

        builder.AddAgentNet(net => Array.ForEach(names, name => _ = kind == "agent" ? net.MakeDurable(name) : net.MakeChatClientDurable(name, _ => Tools)));
        await (_app = builder.Build()).StartNodeAsync();
        await _app.UntilReadyAsync();
    }

    private async Task StopAsync()
    {
        if (_app is null) return;

        await _app.StopAsync();
        await _app.DisposeAsync();
    }
}
